// A list whose rows are buttons. It is drawn anew only where something changed, and the focus stays where it was.

import { differs, element } from './dom.js';

export class Rows {
  #list;

  /** @param cells makes of an item what its row says: { key, cells, state, pressed } */
  constructor(list, cells, choose) {
    this.#list = list;
    this.cells = cells;
    list.addEventListener('click', event => {
      const row = event.target.closest('button');
      if (row) {
        choose(row.dataset.key);
      }
    });
    list.addEventListener('keydown', event => this.#move(event));
  }

  show(items) {
    const rows = items.map(this.cells);
    if (!differs(this.#list, rows)) {
      return;
    }

    const focused = this.#list.contains(document.activeElement) ? document.activeElement.dataset.key : null;
    const scrolled = this.#list.scrollTop;
    this.#list.replaceChildren(...rows.map(row));
    this.#list.scrollTop = scrolled;
    if (focused) {
      this.#list.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
    }
  }

  #move(event) {
    const step = { ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling' }[event.key];
    const next = step && event.target.closest('li')?.[step];
    if (next) {
      event.preventDefault();
      next.firstElementChild.focus();
    }
  }
}

function row({ key, cells, state = '', pressed = false }) {
  const [first, ...others] = cells;
  return element('li', {}, element(
    'button',
    { type: 'button', 'data-key': key, 'data-state': state, 'aria-pressed': pressed },
    element('strong', {}, first),
    ...others.flatMap(text => [' ', element('span', {}, text)])));
}
