// What happens on the host that serves this page, as it happens.

import { byId, element } from './dom.js';

const ShownMost = 200;

/** As `meshnet events` calls them: a browser hears only what it is told to listen for. */
const Kinds = {
  bad: ['member-lost', 'conflict-began', 'problem-began', 'refused'],
  good: ['member-joined', 'member-returned', 'conflict-ended', 'problem-ended', 'removal-ended', 'repaired'],
  plain: [
    'daemon-started', 'endpoint-started', 'endpoint-changed', 'endpoint-ended', 'network-created', 'network-removed', 'member-moved', 'member-left',
    'removal-began', 'removal-continued', 'events-missing', 'events-complete',
  ],
};

/** @param happened is called after each event, and when the daemon has gone */
export function listen(happened) {
  const list = byId('event-list');
  // The browser connects again by itself, and says which event it had last.
  const source = new EventSource('events?since=1d');
  source.addEventListener('error', happened);
  for (const [tone, kinds] of Object.entries(Kinds)) {
    kinds.forEach(kind => source.addEventListener(kind, event => {
      list.prepend(row(JSON.parse(event.data), tone));
      while (list.children.length > ShownMost) {
        list.lastChild.remove();
      }

      happened();
    }));
  }
}

function row({ Time, Text }, tone) {
  const time = new Date(Time);
  const isToday = time.toDateString() === new Date().toDateString();
  const shown = isToday ? time.toLocaleTimeString('en-GB') : time.toLocaleString('en-GB', { weekday: 'short', hour: '2-digit', minute: '2-digit' });
  return element('li', { 'data-tone': tone }, element('time', { datetime: Time, title: time.toLocaleString('en-GB') }, shown), element('span', {}, Text));
}
