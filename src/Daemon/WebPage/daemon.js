// Asks the daemon that served this page. Paths are relative, so that they hold below a proxy's base path too.

const IntervalMilliseconds = 5_000;
const BurstMilliseconds = 300;

/** What it answers to a route below /meshnet/. A failure is thrown as its sentence. */
export async function ask(path) {
  const response = await fetch(path).catch(() => {
    throw new Error('the daemon is unreachable');
  });
  const answer = await response.json();
  if (!response.ok) {
    throw new Error(answer.Error);
  }

  return answer;
}

export const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

/** Ends at once while somebody looks at the page, and otherwise when somebody does again. */
export async function seen() {
  while (document.hidden) {
    await new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true }));
  }
}

/** Takes a step again and again, the less often the longer it takes. Returns what has the next one taken soon. */
export function repeat(step) {
  let hurry = () => {};
  let timer;
  (async () => {
    for (;;) {
      await seen();
      // Made before the step, so that what happens during the step has the next one follow at once.
      const hurried = new Promise(resolve => { hurry = resolve; });
      const began = performance.now();
      await step();
      const interval = Math.max(IntervalMilliseconds, 20 * (performance.now() - began));
      await Promise.race([pause(interval), hurried]);
    }
  })();
  // Events come in bursts. The first one starts the timer, so that a burst without end does not put the step off for ever.
  return () => {
    timer ??= setTimeout(() => {
      timer = undefined;
      hurry();
    }, BurstMilliseconds);
  };
}
