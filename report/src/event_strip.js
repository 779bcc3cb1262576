// @ts-check
// The strip of labeled events above a chart over time.
/** @import { Theme } from './types.js' */
import { widthOfText } from './style.js';

/**
 * `only` names the points that have an event, if not all do.
 * @typedef {{ text: string, only?: string | false, at: number, lasts: number }} ClockEvent
 */

export const mostEvents = 24;

/** The scale of a time axis. @param {number} end */
export const time = (end) => ({ type: 'quantitative', scale: { domain: [0, end], nice: false } });

/**
 * Events with their times in the unit that has this size in seconds.
 * @param {{ text: string, only?: string | false, at_s: number, for_s: number }[]} events @param {number} size
 */
export const atClock = (events, size) =>
  events.map(({ text, only, at_s, for_s }) => ({ text, only, at: at_s / size, lasts: for_s / size }));

/**
 * Puts events into several rows, so that no text covers another.
 * @param {ClockEvent[]} events @param {number} end @param {number} width
 */
function inLanes(events, end, width) {
  const perPixel = end / width;
  /** @type {number[]} for each row: the time until which it is taken */
  const taken = [];
  const room = (/** @type {string} */ text) => (widthOfText(text) + 14) * perPixel;
  return events.map(({ only, ...e }) => {
    const whose = `${e.text} (${only})`;
    if (only && room(whose) <= Math.max(e.at, end - e.at)) e.text = whose;
    const until = Math.min(end, e.at + e.lasts);
    const text = room(e.text);
    const late = e.at + text > end; // there is no room for the text on the right
    const [from, to] = late ? [e.at - text, until] : [e.at, Math.max(until, e.at + text)];
    const free = taken.findIndex((t) => t <= from);
    const lane = free < 0 ? taken.length : free;
    taken[lane] = to;
    return { ...e, until, late, lane };
  });
}

/**
 * Shows events above another view with the same width and times; empty if there are no events. If
 * readers zoom into that view, whose times are in `field`, the events follow.
 * @param {ClockEvent[]} events @param {number} end @param {string} unit @param {number} width @param {Theme} theme
 * @param {string} field
 */
export function eventStrips(events, end, unit, width, theme, field) {
  const named = inLanes(events.slice(0, mostEvents), end, width);
  return named.length ? [eventStrip(named, end, unit, width, theme, field)] : [];
}

/**
 * @param {ReturnType<typeof inLanes>} events @param {number} end @param {string} unit @param {number} width
 * @param {Theme} theme @param {string} field
 */
function eventStrip(events, end, unit, width, theme, field) {
  const label = (/** @type {boolean} */ late) => ({
    transform: [{ filter: `datum.late === ${late}` }],
    mark: {
      type: 'text',
      clip: true,
      align: late ? 'right' : 'left',
      dx: late ? -7 : 7,
      dy: -10,
      yOffset: 6,
    },
    encoding: { text: { field: 'text' } },
  });
  return {
    width,
    height: (Math.max(...events.map((e) => e.lane)) + 1) * 28,
    data: { values: events.map((e) => ({ ...e, [field]: e.at })) },
    encoding: {
      x: { field, ...time(end), axis: null },
      y: { field: 'lane', type: 'ordinal', axis: null },
      tooltip: [
        { field: 'text', title: 'event' },
        { field: 'at', title: `from, ${unit}` },
        { field: 'lasts', title: `duration, ${unit}` },
      ],
    },
    layer: [
      {
        name: 'events',
        mark: { type: 'bar', height: 5, opacity: 0.6, color: theme.faint, clip: true, yOffset: 6 },
        encoding: { x2: { field: 'until' } },
      },
      {
        mark: {
          type: 'point',
          clip: true,
          yOffset: 6,
          filled: true,
          size: 50,
          shape: 'triangle-right',
          color: theme.ink,
          opacity: 1,
        },
      },
      label(false),
      label(true),
    ],
  };
}
