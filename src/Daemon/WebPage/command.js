// A command to copy, and where to run it.

import { element } from './dom.js';

/** @param text a remedy that the daemon sent as a command. Never a part of a message: those quote names that anybody can choose. */
export function command(text) {
  const code = element('code', {}, text);
  const button = element('button', { type: 'button', 'aria-label': `Copy: ${text}`, click: () => copy(code, button) }, 'Copy');
  return element('div', { class: 'command' }, code, button);
}

async function copy(code, button) {
  try {
    await navigator.clipboard.writeText(code.textContent);
    button.textContent = 'Copied';
  } catch {
    // Browsers let a page write there only if it came from this machine or over TLS.
    getSelection().selectAllChildren(code);
    button.textContent = 'Press Ctrl+C';
  }

  setTimeout(() => { button.textContent = 'Copy'; }, 2_000);
}
