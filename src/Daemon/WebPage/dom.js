// Makes elements. What is handed in becomes text, never markup: names come from whoever starts a container.

export function element(name, properties = {}, ...children) {
  return fill(document.createElement(name), properties, children);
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
