// @ts-check
// Redraws a part of the page without taking the keyboard's focus away.

/**
 * A button that has the focus passes it to its successor: the one with the same label, or else the same text.
 * @param {Element} part
 * @param {(Node | string)[]} children
 */
export function replaceKeepingFocus(part, children) {
  const focused = document.activeElement;
  const label = focused && part.contains(focused) ? labelOf(focused) : null;
  part.replaceChildren(...children);
  [...part.querySelectorAll('button')].find(button => labelOf(button) === label)?.focus({ preventScroll: true });
}

/** @param {Element} button */
const labelOf = button => button.getAttribute('aria-label') ?? button.textContent;
