// Two containers, and what is on the way between them.

import { describeAccess } from './access.js';
import { isContainer, keyOf, onSharedNetwork } from './attachments.js';
import { command } from './command.js';
import { ask } from './daemon.js';
import { byId, element } from './dom.js';

export class Trace {
  #chosen = [];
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
    const [from, to] = this.#chosen;
    if (to) {
      this.#follow(...onSharedNetwork(from, to));
    } else {
      this.#show(element('p', {}, 'From ', element('strong', {}, from[0].Name), ` on ${from[0].Node}: choose the container to reach.`), isContainer(from[0]) ? describeAccess(from) : '');
    }
  }

  async #follow(from, to) {
    const pair = this.#chosen;
    this.#show(element('p', {}, 'Tracing the path from ', element('strong', {}, from.Name), ' to ', element('strong', {}, to.Name), ' …'));
    const result = await ask(`survey/trace/${from.Id}/${to.Id}`).then(report => describe(report, from, to), error => [element('p', { class: 'broken' }, error.message)]);
    if (this.#chosen === pair) {
      this.#show(...result);
    }
  }

  #show(...content) {
    this.#panel.replaceChildren(element('div', { role: 'status' }, ...content), element('button', { type: 'button', click: () => this.#close() }, 'Close'));
    this.#panel.hidden = false;
  }

  #close() {
    this.#chosen = [];
    this.#panel.hidden = true;
    this.changed();
  }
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
