// A command to copy, and where to run it.

import { element } from './dom.js';

/** Commands stand in quotation marks in the daemon's sentences. */
const Quoted = /'((?:sudo |echo )?(?:meshnet|docker|systemctl|ip|nft|ss|nsenter|mount|timedatectl) (?:[^'\\]|\\.)+)'/g;

export const commandsIn = sentence => [...new Set([...sentence.matchAll(Quoted)].map(match => match[1]))];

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
