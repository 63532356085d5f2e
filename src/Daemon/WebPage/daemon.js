// Asks the daemon that served this page. Paths are relative, so that they hold below a proxy's base path too.

const IntervalMilliseconds = 5_000;
const BurstMilliseconds = 300;

/** The daemon itself waits a few seconds for silent hosts. */
const TimeoutMilliseconds = 8_000;

/** Longer than an interval and a timeout, so only a page that was hidden or asleep has data of this age. */
const AgeMostMilliseconds = 15_000;

const KeyItem = 'meshnet-key';

/** What it answers to a route below /meshnet/. A failure is thrown as its sentence. */
export async function ask(path, { timeout = TimeoutMilliseconds, headers = {} } = {}) {
  const signal = AbortSignal.timeout(timeout);
  const fail = sentence => () => {
    throw new Error(signal.aborted ? `the daemon has not answered within ${timeout / 1000} s` : sentence);
  };
  const response = await fetch(path, { signal, headers }).catch(fail('the daemon is unreachable'));
  const answer = await response.json().catch(fail(`the answer cannot be read (status ${response.status})`));
  if (!response.ok) {
    throw new Error(answer.Error, { cause: response.status });
  }

  return answer;
}

/** Moves the key of a link out of the address bar, from where it would be copied and bookmarked. */
export function takeKey() {
  const key = /^#key=(\w+)$/.exec(location.hash)?.[1];
  if (key) {
    sessionStorage.setItem(KeyItem, key);
    history.replaceState(null, '', location.pathname);
  }
}

/** The same as ask, for connections and lookups. The daemon logs each refusal, so a refused key is not sent again. */
export async function askPrivate(path) {
  const key = sessionStorage.getItem(KeyItem);
  if (!key) {
    throw new Error('to see this, open the link that “sudo meshnet page” prints.');
  }

  return ask(path, { headers: { Authorization: `Bearer ${key}` } }).catch(error => {
    if ([401, 403].includes(error.cause) && sessionStorage.getItem(KeyItem) === key) {
      sessionStorage.removeItem(KeyItem);
    }

    throw error;
  });
}

/** Something that is loaded again and again. Each has its own loop, so that a slow one holds up no other. */
export class Feed {
  /** Of the last success. */
  at = null;

  /** Why the last attempt failed; empty if it did not. */
  error = '';

  /** @param settled is called after each attempt */
  constructor(load, settled, interval) {
    this.refreshSoon = repeat(async () => {
      try {
        await load();
        this.at = new Date();
        this.error = '';
      } catch (error) {
        this.error = error.message;
      }

      settled();
    }, interval);
  }

  get isCurrent() {
    return this.error === '' && this.at !== null && Date.now() - this.at < AgeMostMilliseconds;
  }
}

export const pause = milliseconds => new Promise(resolve => setTimeout(resolve, milliseconds));

/** Ends at once while somebody looks at the page, and otherwise when somebody does again. */
export async function seen() {
  while (document.hidden) {
    await new Promise(resolve => document.addEventListener('visibilitychange', resolve, { once: true }));
  }
}

/** Takes a step again and again. Returns what has the next one taken soon. */
export function repeat(step, interval = IntervalMilliseconds) {
  let hurry = () => {};
  let timer;
  (async () => {
    for (;;) {
      await seen();
      // Made before the step, so that what happens during the step has the next one follow at once.
      const hurried = new Promise(resolve => { hurry = resolve; });
      await step();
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
