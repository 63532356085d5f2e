// What happens on all hosts, as it happens.

import { byId, element } from './dom.js';

const ShownMost = 200;

/** As `meshnet events` calls them: a browser hears only what it is told to listen for. */
const Kinds = {
  bad: ['member-lost', 'conflict-began', 'problem-began', 'refused'],
  good: ['member-joined', 'member-returned', 'conflict-ended', 'problem-ended', 'removal-ended', 'key-rotated', 'repaired'],
  plain: [
    'daemon-started', 'endpoint-started', 'endpoint-changed', 'endpoint-ended', 'network-created', 'network-removed', 'member-moved', 'member-left',
    'removal-began', 'removal-continued', 'events-missing', 'events-complete', 'path-encryption-changed',
  ],
};

/** These repeat the text with which the problem began. */
const Resolving = ['conflict-ended', 'problem-ended'];

let source = null;
let isOfAll = false;

// Hosts publish their events while somebody listens. The next refresh listens again.
document.addEventListener('visibilitychange', () => document.hidden && source?.close());

/**
 * Does nothing while it listens already.
 * @param canAsk whether hosts may ask each other; if not, only this host's events are shown
 * @param happened is called after each event, and when the daemon has gone
 */
export function listen(canAsk, happened) {
  if (source && source.readyState !== EventSource.CLOSED && canAsk === isOfAll) {
    return;
  }

  const list = byId('event-list');
  source?.close();
  list.replaceChildren();
  isOfAll = canAsk;
  byId('events-title').textContent = canAsk ? 'Events of all hosts' : 'Events of this host';
  // The browser connects again by itself. This host's stream then resumes, and that of all hosts starts over.
  source = new EventSource(canAsk ? 'survey/events' : 'events?since=1d');
  source.addEventListener('open', () => canAsk && list.replaceChildren());
  source.addEventListener('error', happened);
  for (const [tone, kinds] of Object.entries(Kinds)) {
    kinds.forEach(kind => source.addEventListener(kind, event => {
      list.prepend(row(JSON.parse(event.data), tone, Resolving.includes(kind)));
      while (list.children.length > ShownMost) {
        list.lastChild.remove();
      }

      happened();
    }));
  }
}

function row({ Time, Host, Text }, tone, isResolved) {
  const time = new Date(Time);
  const isToday = time.toDateString() === new Date().toDateString();
  const shown = isToday ? time.toLocaleTimeString('en-GB') : time.toLocaleString('en-GB', { weekday: 'short', hour: '2-digit', minute: '2-digit' });
  const stamp = element('time', { datetime: Time, title: time.toLocaleString('en-GB') }, shown);
  return element('li', { 'data-tone': tone }, element('p', { class: 'aside' }, stamp, ` · ${Host}`), element('span', {}, isResolved ? `Resolved: ${Text}` : Text));
}
