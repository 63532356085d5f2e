// An address space as a map: each block has its place by its bits, and the more room the more addresses it has.

import { byId, differs, element, number, plural } from './dom.js';

/** What is used shows, however large the block. */
const ShareLeast = 0.04;

/** A turn of the colour wheel that keeps neighbours apart. */
const HueStep = 137.5;

/** What is used of a space, and how the rest is told. */
const Words = {
  address: ({ Addresses, Used, Resting }) =>
    `${plural(Addresses, 'address', 'addresses')}, ${number(Used - Resting)} used, ${number(Resting)} recently released, ${number(Addresses - Used)} free`,
  network: ({ Addresses, Used }) => `${plural(Addresses, 'address', 'addresses')}, ${plural(Used, 'network')}`,
};

/**
 * @param blocks as /meshnet/address-space lists them; of what is used there, some may rest
 * @param unit "address", or "network" where whole subnets are given out
 */
export function showSpace(blocks, unit) {
  if (!differs(byId('space'), [blocks, unit])) {
    return;
  }

  const describe = Words[unit];
  const places = blocks.map(block => ({ ...block, ...read(block.Block) }));
  const whole = cover(places);
  const owners = [...Map.groupBy(blocks, block => block.Node)].sort(([one], [other]) => one.localeCompare(other, 'en', { numeric: true }));
  const hues = new Map(owners.map(([owner], index) => [owner, (index * HueStep) % 360]));
  byId('space').replaceChildren(...places.map(block => area(block, whole, hues.get(block.Node), describe(block))));
  byId('owner-list').replaceChildren(...owners.map(([owner, own]) => {
    const row = element('li', {}, element('strong', {}, owner), ` ${describe(sum(own))}`);
    row.style.setProperty('--hue', hues.get(owner));
    return row;
  }));
}

function read(block) {
  const [address, length] = block.split('/');
  return { start: address.split('.').reduce((value, part) => (value * 256) + Number(part), 0), length: Number(length) };
}

/** The length of the smallest block that has them all. */
function cover(places) {
  let length = Math.min(...places.map(place => place.length));
  while (new Set(places.map(place => Math.floor(place.start / (2 ** (32 - length))))).size > 1) {
    length--;
  }

  return length;
}

/** Halves the map for each bit, first from left to right, then from top to bottom. */
function area(block, whole, hue, description) {
  let [left, top, width, height] = [0, 0, 100, 100];
  for (let bit = whole; bit < block.length; bit++) {
    const isSecond = Math.floor(block.start / (2 ** (31 - bit))) % 2;
    if ((bit - whole) % 2 === 0) {
      width /= 2;
      left += isSecond * width;
    } else {
      height /= 2;
      top += isSecond * height;
    }
  }

  const share = count => (count === 0 ? 0 : Math.max(ShareLeast, count / block.Addresses)) * 100;
  const made = element('div', { title: `${block.Block}, ${block.Node}: ${description}` }, width * height > 100 ? block.Node : '');
  const styles = { left: `${left}%`, top: `${top}%`, width: `${width}%`, height: `${height}%`, '--hue': hue, '--used': `${share(block.Used - block.Resting)}%`, '--resting': `${share(block.Used)}%` };
  Object.entries(styles).forEach(([name, value]) => made.style.setProperty(name, value));
  return made;
}

const sum = blocks => blocks.reduce((all, block) => ({
  Addresses: all.Addresses + block.Addresses, Used: all.Used + block.Used, Resting: all.Resting + block.Resting,
}));
