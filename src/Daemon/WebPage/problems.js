// What is wrong, first of all, and the command that mends it.

import { command } from './command.js';
import { byId, differs, element, number, plural } from './dom.js';
import { replaceKeepingFocus } from './focus.js';

const ShownAtFirst = 8;
const NamedMost = 3;

let all = false;

/**
 * @param problems [{ Text, Hosts, Code?, Command? }]
 * @param state of the page's data: "live", "loading" or "stale"
 */
export function showProblems(problems, state) {
  if (!differs(byId('problem-list'), [problems, all, state])) {
    return;
  }

  const verdict = problems.length === 0 ? 'No problems' : plural(problems.length, 'problem');
  const verdicts = { live: verdict, loading: 'Loading …', stale: 'State unknown: the daemon does not answer' };
  const tones = { live: problems.length === 0 ? 'well' : 'broken', loading: '', stale: 'broken' };
  byId('verdict').textContent = verdicts[state];
  byId('problems').dataset.state = tones[state];
  const shown = problems.slice(0, all ? undefined : ShownAtFirst).map(problem);
  if (shown.length < problems.length) {
    const more = () => {
      all = true;
      showProblems(problems, state);
    };
    shown.push(element('li', {}, element('button', { type: 'button', click: more }, `Show ${problems.length - shown.length} more`)));
  }

  replaceKeepingFocus(byId('problem-list'), shown);
}

function problem({ Text, Hosts, Code, Command }) {
  const place = element('p', { class: 'aside' }, Hosts.length > NamedMost ? `${number(Hosts.length)} hosts report this` : `on ${Hosts.join(', ')}`, Code ? ` · ${Code}` : '');
  return element('li', {}, element('p', {}, Text), place, Command ? command(Command) : '');
}
