// @ts-check
// Who uses the bandwidth: the busiest containers and pairs of hosts. Hosts count only while they are asked.

import { ask } from './daemon.js';
import { byId, number } from './dom.js';
import { Rows } from './rows.js';

/**
 * @typedef {{ Name: string, Host: string, Received: number, Sent: number }} Container
 * @typedef {{ From: string, To: string, BytesPerSecond: number }} Pair
 * @typedef {{ Containers: Container[], Pairs: Pair[], Gaps: string[], Measuring: boolean }} Report
 */

const ShownMost = 50;
const GapsMost = 3;

const containers = new Rows(byId('container-traffic'), containerRow, undefined);
const pairs = new Rows(byId('pair-traffic'), pairRow, undefined);

/** A failure is told in this section, and leaves the rest of the page live. */
export async function showTraffic() {
  /** @type {Report | Error} */
  const report = await ask('survey/traffic').catch(error => error);
  const isKnown = !(report instanceof Error);
  containers.show(isKnown ? report.Containers.slice(0, ShownMost) : []);
  pairs.show(isKnown ? report.Pairs.slice(0, ShownMost) : []);
  byId('traffic-note')?.replaceChildren(isKnown ? describe(report) : `Unknown: ${report.message}`);
}

/** @param {Report} report */
function describe({ Containers, Pairs, Gaps, Measuring }) {
  const omitted = [Containers, Pairs].reduce((sum, rows) => sum + Math.max(0, rows.length - ShownMost), 0);
  const state = Containers.length + Pairs.length === 0 ? 'None was counted.' : 'What is idle is left out.';
  return [
    Measuring ? 'Measuring …' : state,
    omitted > 0 ? `So are ${number(omitted)} with less traffic, which “meshnet top | cat” lists.` : '',
    ...Gaps.slice(0, GapsMost).map(gap => `Incomplete: ${gap}.`),
    Gaps.length > GapsMost ? `${number(Gaps.length - GapsMost)} more hosts are missing.` : '',
  ].filter(Boolean).join(' ');
}

/** @param {Container} container */
function containerRow({ Name, Host, Received, Sent }) {
  return { cells: [Name, Host, rate(Received), rate(Sent)] };
}

/** @param {Pair} pair */
function pairRow({ From, To, BytesPerSecond }) {
  return { cells: [From, To, rate(BytesPerSecond)] };
}

/** @param {number} bytes */
function rate(bytes) {
  const power = [3, 2, 1].find(one => bytes >= 1000 ** one) ?? 0;
  return `${(bytes / (1000 ** power)).toFixed(power > 0 ? 1 : 0)} ${['B', 'kB', 'MB', 'GB'][power]}/s`;
}
