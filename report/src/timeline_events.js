// @ts-check
// The events of the laboratory's timeline, and their texts for --at.
/** @import { Quantity } from './laboratory_controls.js' */
/** @import { Problem } from './problem_types.js' */
import { objection, quoted } from './laboratory_controls.js';

/** @typedef {{ what: string, at_s: number, for_s?: number }} TimelineEvent */

export const maxEvents = 6;
/** @type {Quantity} */
export const start = { title: 'Starts at (s)', least: 1, most: 30, limit: 60 };
/** @type {Quantity} */
export const length = { title: 'Lasts (s)', least: 1, most: 20, limit: 60 };

/** What the buttons add. */
export const usualEvents = [
  { title: 'Add an outage', what: 'zone outage', for_s: 6 },
  { title: 'Add a join', what: 'join=10%' },
  { title: 'Add a burst', what: 'rate=2x', for_s: 2 },
];

const withoutEnd = ['join=10%', 'join=50%', 'leave=10%', 'lost disk', 'cache flush'];

/** @param {string} what */
export const hasLength = (what) => !withoutEnd.includes(what);

/** What can happen in a problem: the common events, and its own challenges. @param {Problem} problem */
export const eventNamesOf = ({ challenges }) => [
  ...new Set([
    ...['zone outage', 'crash node 0', 'slow node 0 6x', 'rate=2x', 'rate=3x', ...withoutEnd],
    ...challenges.filter((name) => !['normal', 'join', 'leave', 'after leave'].includes(name)),
  ]),
];

/** @param {TimelineEvent} event */
export const eventText = ({ what, at_s, for_s }) => `${at_s}s: ${what}${for_s ? ` for ${for_s}s` : ''}`;

/** Adds an event after the end of the others. @param {TimelineEvent[]} events @param {{ what: string, for_s?: number }} event */
export function appendEvent(events, { what, for_s }) {
  const end_s = Math.max(0, ...events.map((e) => e.at_s + (e.for_s ?? 0)));
  events.push({ what, at_s: Math.min(end_s + 2, start.limit), for_s });
}

/** Reads a text of eventText(), or says why not. @param {TimelineEvent[]} events @param {Problem} problem @param {string} text */
export function addEventFromText(events, problem, text) {
  const [, at, what, lasts] = /^(\d+)s: (.+?)(?: for (\d+)s)?$/.exec(text) ?? [];
  if (!eventNamesOf(problem).includes(what)) return `${quoted(text)} is no event that the page offers.`;
  if (events.length === maxEvents) return `The page takes at most ${maxEvents} events.`;
  const wrong = objection(start, at) || (lasts ? objection(length, lasts) : '');
  if (!wrong) events.push({ what, at_s: Number(at), for_s: lasts ? Number(lasts) : undefined });
  return wrong;
}
