// Two containers, and what is on the way between them.

import { describeAccess } from './access.js';
import { healthOf, isContainer, keyOf, onSharedNetwork } from './attachments.js';
import { command } from './command.js';
import { ask } from './daemon.js';
import { both, byId, element } from './dom.js';
import { replaceKeepingFocus } from './focus.js';
import { portsOf } from './ports.js';

/** Each of two hosts may take 8 s for a step. */
const Patiently = { timeout: 60_000 };

/** A trace sends packets and may connect to a server, so it is repeated only for a reason, and else marked as old. */
const FreshMilliseconds = 10_000;

export class Trace {
  #chosen = [];

  /** What the panel was last made from. */
  #shown = '';

  /** The chosen container that no longer runs, if there is one. */
  #stopped = null;
  #panel = byId('trace');
  #result = byId('trace-result');
  #network = '';
  #port = '';

  /** Changes when the verdict may have: with the mesh's problems, and when somebody asks again. */
  #signs = { problems: '', requests: 0 };
  #ageing;

  /** @param changed is called when other containers are chosen than before */
  constructor(changed) {
    this.changed = changed;
    byId('trace-close').addEventListener('click', () => this.#close());
    byId('trace-form').addEventListener('submit', event => {
      event.preventDefault();
      this.#port = byId('trace-port').value.trim();
      this.#signs.requests++;
      this.#draw();
    });
    document.addEventListener('keydown', event => {
      if (event.key === 'Escape' && this.#chosen.length > 0) {
        this.#close();
      }
    });
  }

  has(container) {
    return this.#chosen.some(([chosen]) => keyOf(chosen) === keyOf(container));
  }

  /** @param network the one to trace if the containers share several; empty for any */
  prefer(network) {
    this.#network = network;
    this.#draw();
  }

  followProblems(problems) {
    this.#signs.problems = problems.map(({ Code, Text, Hosts }) => `${Code || Text} ${Hosts}`).sort().join();
    this.#draw();
  }

  /** Scrolls a search box to the top, if the panel would cover its first result. */
  uncover(result, box) {
    if (!this.#panel.hidden && result?.getBoundingClientRect().bottom > this.#panel.getBoundingClientRect().top) {
      box.scrollIntoView();
    }
  }

  /** @param endpoints those of one container */
  choose(endpoints) {
    // After a trace begins the next one.
    const before = this.#chosen.length === 2 ? [] : this.#chosen;
    if (before.some(([chosen]) => keyOf(chosen) === keyOf(endpoints[0]))) {
      this.#close();
      return;
    }

    this.#chosen = [...before, endpoints];
    this.#stopped = null;
    this.#port = '';
    byId('trace-port').value = '';
    this.#shown = '';
    this.#draw();
  }

  /** @param endpoints those of all containers. One that is recreated keeps its name, but not its id. */
  follow(endpoints) {
    const found = this.#chosen.map(([chosen]) => endpoints.filter(one =>
      keyOf(one) === keyOf(chosen) || (one.Name !== '' && one.Name === chosen.Name && one.Node === chosen.Node)));
    this.#stopped = this.#chosen.find((_, index) => found[index].length === 0)?.[0] ?? null;
    this.#chosen = found.map((own, index) => (own.length > 0 ? own : this.#chosen[index]));
    if (this.#chosen.length > 0) {
      this.#draw();
      this.changed();
    }
  }

  #draw() {
    const [from, to] = this.#chosen;
    if (!from) {
      return;
    }

    if (to && !this.#stopped) {
      const pair = onSharedNetwork(from, to, this.#network);
      if (this.#isNew(JSON.stringify([pair, this.#signs]))) {
        this.#trace(...pair);
      }

      return;
    }

    const content = this.#stopped ? [describeStop(this.#stopped)] : describeOne(from);
    if (this.#isNew(content.map(part => part.textContent).join())) {
      this.#show(content);
    }
  }

  /** A panel that has nothing new is left alone, with the focus and the selection in it. */
  #isNew(content) {
    const isNew = content !== this.#shown;
    this.#shown = content;
    return isNew;
  }

  async #trace(from, to) {
    const asked = this.#shown;
    const names = [element('strong', {}, from.Name), ' to ', element('strong', {}, to.Name)];
    this.#show([element('p', {}, 'Tracing the path from ', ...names, ` on network ${from.Network} …`)]);
    const target = encodeURIComponent(this.#port ? `${to.Id}:${this.#port}` : to.Id);
    const [verdict, steps] = await ask(`survey/trace/${from.Id}/${target}`, Patiently).then(
      report => [describe(report, from, to), describeSteps(report)],
      error => [[element('p', { class: 'broken' }, error.message)]]);
    if (this.#shown !== asked) {
      return;
    }

    const stamp = element('p', { class: 'aside' }, `Traced at ${new Date().toLocaleTimeString('en-GB')}`);
    this.#show([...verdict, stamp], steps);
    this.#ageing = setTimeout(() => {
      this.#result.className = 'old';
      stamp.append(': this result is old, and may no longer hold.');
    }, FreshMilliseconds);
  }

  #show(content, steps = '') {
    clearTimeout(this.#ageing);
    this.#result.className = '';
    replaceKeepingFocus(this.#result, content);
    byId('trace-steps').replaceChildren(steps);
    byId('trace-form').hidden = this.#chosen.length < 2 || this.#stopped !== null;
    this.#panel.hidden = false;
  }

  #close() {
    this.#chosen = [];
    this.#shown = '';
    clearTimeout(this.#ageing);
    this.#panel.hidden = true;
    this.changed();
  }
}

const describeStop = ({ Name, Node }) =>
  element('p', { class: 'broken' }, `${Name} on ${Node} has stopped, or has left the mesh’s networks.`);

function describeOne(endpoints) {
  const [first] = endpoints;
  const facts = [
    ...endpoints.map(one => `${both(one.Address, one.IPv6Address)} on ${one.Network}`),
    healthOf(first) === 'none' ? '' : healthOf(first),
    portsOf(first).join(', '),
  ];
  return [
    element('p', {}, 'From ', element('strong', {}, first.Name), ` on ${first.Node}: choose the container to reach.`),
    element('p', { class: 'aside' }, facts.filter(Boolean).join(' · ')),
    ...(isContainer(first) ? [describeAccess(endpoints)] : []),
  ];
}

function describeSteps({ Works, Steps }) {
  const good = Steps.slice(0, Works ? undefined : Steps.findIndex(step => step.Fault));
  const item = step => element('li', {}, element('strong', {}, `${step.Node}, ${step.Matter}`), ` ${step.Seen}`);
  return element('ol', {}, ...good.map(item));
}

function describe({ Works, Fault, Ends, Steps, Halves, Unverified }, from, to) {
  // Where a policy refuses pings, the trace chooses a port that it allows.
  const connected = Steps.findLast(step => step.Address)?.Address.split(':').at(-1);
  const port = Ends.Port ?? (connected && `${connected}/tcp`);
  const path = `${port ? `at port ${port} ` : ''}on network ${Ends.Network}`;
  if (!Works) {
    const place = `${from.Name} to ${to.Name} ${path}; the fault is on ${Fault.Node}`;
    return [element('p', { class: 'broken' }, Fault.What), element('p', { class: 'aside' }, place), remedy(Fault)];
  }

  if (Unverified) {
    return [element('p', {}, `No fault was found ${path}, but ${Unverified}.`)];
  }

  // A policy may allow only one direction.
  const isMutual = !port && Halves.every(half => !half.Own.RefusesPings);
  const verdict = isMutual ? `${from.Name} and ${to.Name} reach each other` : `${from.Name} reaches ${to.Name}`;
  return [element('p', { class: 'well' }, `${verdict} ${path}${port ? '.' : ' by ping. No port was tested.'}`)];
}

const remedy = ({ Mend, Command }) => (Command ? command(Command) : element('p', {}, Mend));
