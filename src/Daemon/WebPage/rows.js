// The body of a table. If its rows can be chosen, each begins with a button.
// It is drawn anew only where something changed, and the focus stays where it was.

import { differs, element } from './dom.js';

export class Rows {
  #list;
  #canChoose;

  /** @param cells makes of an item what its row says: { key, cells, broken, pressed }, where broken is the index of the cell that says what is wrong */
  constructor(list, cells, choose) {
    this.#list = list;
    this.cells = cells;
    this.#canChoose = Boolean(choose);
    list.addEventListener('click', event => {
      const row = event.target.closest('tr')?.querySelector('button');
      // Whoever selects an address wants to copy it.
      if (row && (event.target === row || getSelection().isCollapsed)) {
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
    const table = this.#list.parentElement;
    const headings = [...table.tHead.rows[0].cells].map(heading => heading.textContent);
    const scrolled = table.parentElement.scrollTop;
    this.#list.replaceChildren(...rows.map(content => row(content, headings, this.#canChoose)));
    table.hidden = rows.length === 0;
    table.parentElement.scrollTop = scrolled;
    if (focused) {
      this.#list.querySelector(`[data-key="${CSS.escape(focused)}"]`)?.focus({ preventScroll: true });
    }
  }

  #move(event) {
    const step = { ArrowDown: 'nextElementSibling', ArrowUp: 'previousElementSibling' }[event.key];
    const next = step && event.target.closest('tr')?.[step];
    if (next) {
      event.preventDefault();
      next.querySelector('button').focus();
    }
  }
}

/** A phone has no room for columns, and shows each cell's heading beside it. */
function row({ key, cells, broken = -1, pressed = false }, headings, canChoose) {
  const [first, ...others] = cells;
  return element(
    'tr',
    {},
    element('th', { scope: 'row' }, canChoose ? element('button', { type: 'button', 'data-key': key, 'aria-pressed': pressed }, first) : first),
    ...others.map((text, index) => element('td', { 'data-heading': headings[index + 1], class: index + 1 === broken ? 'broken' : '' }, text)));
}
