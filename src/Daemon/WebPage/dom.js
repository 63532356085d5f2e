// Makes elements. What is handed in becomes text, never markup: names come from whoever starts a container.

export function element(name, properties = {}, ...children) {
  return fill(document.createElement(name), properties, children.flatMap(keepAddressesWhole));
}

const Address = /(\d{1,3}(?:\.\d{1,3}){3}(?:[/:]\d+)?|\b[\da-f]{1,4}(?::[\da-f]{0,4}){2,7}(?:\/\d+)?)/;

/** Long names may break anywhere, but an address only between the groups of an IPv6 one that fits no line. */
function keepAddressesWhole(child) {
  const whole = address => {
    const groups = address.includes('.') ? [address] : address.split(/(?<=:)(?!:)/);
    const parts = groups.flatMap(group => [group, document.createElement('wbr')]).slice(0, -1);
    return fill(document.createElement('span'), { class: 'address' }, parts);
  };
  return typeof child !== 'string' ? [child]
    : child.split(Address).map((part, index) => (index % 2 === 0 ? part : whole(part))).filter(Boolean);
}

/** The same for pictures. */
export function shape(name, properties = {}, ...children) {
  return fill(document.createElementNS('http://www.w3.org/2000/svg', name), properties, children);
}

export const byId = id => document.getElementById(id);

export const plural = (count, one, many = `${one}s`) => `${number(count)} ${count === 1 ? one : many}`;

export const number = value => value.toLocaleString('en');

/** What there is of both families. */
export const both = (ipv4, ipv6) => [ipv4, ipv6].filter(Boolean).join(', ');

/** The first few of many names, and how many there are besides. */
export function names(all, most = 3) {
  const [shown, last] = all.length <= most + 1 ? [all.slice(0, -1), all.at(-1)] : [all.slice(0, most), `${number(all.length - most)} more`];
  return shown.length > 0 ? `${shown.join(', ')} and ${last}` : last;
}

const shown = new WeakMap();

/** Whether a part of the page has something new to show. What has not is left alone, with the focus and the selection in it. */
export function differs(part, content) {
  const text = JSON.stringify(content);
  const isNew = shown.get(part) !== text;
  shown.set(part, text);
  return isNew;
}

function fill(made, properties, children) {
  for (const [key, value] of Object.entries(properties)) {
    if (typeof value === 'function') {
      made.addEventListener(key, value);
    } else {
      made.setAttribute(key, value);
    }
  }

  made.append(...children);
  return made;
}
