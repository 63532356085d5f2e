// Two containers, and what is on the way between them.

import { describeAccess } from './access.js';
import { healthOf, isContainer, keyOf, onSharedNetwork, portsOf } from './attachments.js';
import { command } from './command.js';
import { ask } from './daemon.js';
import { both, byId, element } from './dom.js';

/** Each of two hosts may take 8 s for a step. */
const Patiently = { timeout: 60_000 };

export class Trace {
  #chosen = [];

  /** What the panel was last made from. */
  #shown = '';

  /** The chosen container that no longer runs, if there is one. */
  #stopped = null;
  #panel = byId('trace');

  /** @param changed is called when other containers are chosen than before */
  constructor(changed) {
    this.changed = changed;
    document.addEventListener('keydown', event => {
      if (event.key === 'Escape' && this.#chosen.length > 0) {
        this.#close();
      }
    });
  }

  has(container) {
    return this.#chosen.some(([chosen]) => keyOf(chosen) === keyOf(container));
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
    if (to && !this.#stopped) {
      const pair = onSharedNetwork(from, to);
      if (this.#isNew(JSON.stringify(pair))) {
        this.#trace(...pair);
      }

      return;
    }

    const content = this.#stopped ? [describeStop(this.#stopped)] : describeOne(from);
    if (this.#isNew(content.map(part => part.textContent).join())) {
      this.#show(...content);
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
    this.#show(element('p', {}, 'Tracing the path from ', element('strong', {}, from.Name), ' to ', element('strong', {}, to.Name), ' …'));
    const result = await ask(`survey/trace/${from.Id}/${to.Id}`, Patiently)
      .then(report => describe(report, from, to), error => [element('p', { class: 'broken' }, error.message)]);
    if (this.#shown === asked) {
      this.#show(...result, element('p', { class: 'aside' }, `Traced at ${new Date().toLocaleTimeString('en-GB')}`));
    }
  }

  #show(...content) {
    this.#panel.replaceChildren(element('div', { role: 'status' }, ...content), element('button', { type: 'button', click: () => this.#close() }, 'Close'));
    this.#panel.hidden = false;
  }

  #close() {
    this.#chosen = [];
    this.#shown = '';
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

function describe({ Works, Fault, Steps, Halves, Unverified }, from, to) {
  const good = Steps.slice(0, Works ? undefined : Steps.findIndex(step => step.Fault));
  const seen = element('ol', {}, ...good.map(step => element('li', {}, element('strong', {}, `${step.Node}, ${step.Matter}`), ` ${step.Seen}`)));
  if (Works && Unverified) {
    return [element('p', {}, `No fault was found, but ${Unverified}.`), seen];
  }

  // A policy may allow only one direction.
  const isMutual = Halves.every(half => !half.Own.RefusesPings);
  const verdict = isMutual ? `${from.Name} and ${to.Name} reach each other.` : `${from.Name} reaches ${to.Name}.`;
  return Works
    ? [element('p', { class: 'well' }, verdict), seen]
    : [element('p', { class: 'broken' }, Fault.What), element('p', { class: 'aside' }, `on ${Fault.Node}`), remedy(Fault), seen];
}

const remedy = ({ Mend, Command }) => (Command ? command(Command) : element('p', {}, Mend));
