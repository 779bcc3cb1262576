// @ts-check
// The drawings of a replay. Unlike the report's charts of nodes and timelines, they keep each node in its place, fit
// into half of a phone's width, and are cheap enough to be drawn anew for every frame.
/** @import { Replay } from './problem_types.js' */
/** @import { Challenge } from './replay.js' */
/** @import { themes } from './style.js' */
import { roundTicks, scaleOf, shapeOf, tickText } from './line_chart.js';
import { widthOfText } from './style.js';
import { drawing, mark, placed, stacked, told } from './svg.js';

/**
 * @typedef {{ width: number, theme: (typeof themes)[keyof typeof themes] }} View
 * @typedef {{ min: number, max: number, isLog: boolean, height: number, ticks: { at: number, text: string }[],
 *   slo?: number }} Axis
 */

export const hotPercent = 90;
const left = 48; // the room for an axis's labels

/** @param {number} y @param {string} text @param {View} view */
const gridLine = (y, text, { width, theme }) => [
  mark('path', { d: `M${left} ${y}H${width}`, stroke: theme.line }),
  mark('text', { x: left - 5, y: y + 4, 'text-anchor': 'end', 'font-size': 11, fill: theme.faint }, text),
];

/** @param {number} cpu @param {string} state @param {number} height @param {View} view of the node's slot */
function nodeBar(cpu, state, height, { width: slot, theme }) {
  const gap = Math.min(3, 0.2 * slot);
  const column = { x: gap / 2, width: slot - gap };
  if (state === 'd') {
    const size = Math.max(4, Math.min(10, column.width));
    const d = `M${(slot - size) / 2} ${height - 2}l${size} ${-size}m0 ${size}l${-size} ${-size}`;
    return mark('path', { class: 'down', d, stroke: theme.ink, 'stroke-width': size > 5 ? 1.6 : 0.7 });
  }
  const isHot = cpu >= hotPercent;
  const filled = Math.max(1, (height * Math.min(cpu, 100)) / 100);
  return mark(
    'g',
    { class: isHot ? 'up hot' : 'up' },
    mark('rect', { ...column, height, fill: theme.stays, opacity: 0.5 }),
    mark('rect', { ...column, y: height - filled, height: filled, fill: isHot ? theme.hot : theme.load }),
    isHot && mark('path', { d: shapeOf('triangle-down', slot / 2, -6, 3) }),
  );
}

/**
 * The CPU utilization of every node in one frame. The zones share a row if there is room.
 * @param {Replay} replay @param {number} frame @param {View} view
 */
export function zoneBars({ zones, zone, cpu, state }, frame, view) {
  const { width, theme } = view;
  const groups = zones.map((name, z) => ({
    name: name.replace(/^region0\/zone/, 'zone '),
    nodes: [...zone.keys()].filter((node) => zone[node] === z),
  }));
  const isOneRow = width >= 280 && width >= 5 * zone.length;
  const rows = isOneRow ? [groups] : groups.map((group) => [group]);
  const [top, height, gap] = [11, isOneRow ? 110 : 44, 14];
  const room = (width - left + gap) / rows[0].length - gap;
  const slot = room / Math.max(...groups.map(({ nodes }) => nodes.length));
  /** @param {number} node @param {number} x */
  const bar = (node, x) => {
    const [percent, letter] = [cpu[frame][node], state[frame][node]];
    if (letter === 'a') return false;
    const made = drawing(slot, height, nodeBar(percent, letter, height, { width: slot, theme }));
    return told(placed(made, x, top), `node ${node}: ${letter === 'd' ? 'down' : `${percent}% CPU`}`);
  };
  const parts = rows.map((row) =>
    drawing(
      width,
      top + height + 17,
      (isOneRow ? [0, 50, 100] : [0, 100]).map((percent) => gridLine(top + height * (1 - percent / 100), `${percent}%`, view)),
      row.map(({ name, nodes }, column) => {
        const x = left + column * (room + gap);
        const text = nodes.some((node) => state[frame][node] === 'u') ? name : `${name} is down`;
        const title = mark('text', { x: x + room / 2, y: top + height + 14, 'text-anchor': 'middle', fill: theme.faint }, text);
        return [nodes.map((node, i) => bar(node, x + i * slot)), title];
      }),
    ),
  );
  return stacked(width, parts);
}

/**
 * Whole decades, and above them a line for unbounded latencies.
 * @param {number[]} values @param {number | undefined} slo @param {(value: number) => string} text @returns {Axis}
 */
export function latencyAxis(values, slo, text) {
  const powers = [...values, slo ?? 1e3].map(Math.log10).filter(Number.isFinite);
  const [low, high] = [Math.floor(Math.min(...powers)), Math.floor(Math.max(...powers)) + 1];
  const ticks = Array.from({ length: high - low + 1 }, (_, i) => 10 ** (low + i)).map((at) => ({ at, text: text(at) }));
  if (values.includes(Infinity)) ticks.push({ at: 10 ** (high + 1), text: '∞' });
  return { min: ticks[0].at, max: ticks[ticks.length - 1].at, isLog: true, height: 96, ticks, slo };
}

/** An axis from zero, which is flat if all values are zero. @param {number[]} values @returns {Axis} */
export function rateAxis(values) {
  const max = 1.05 * Math.max(0, ...values.filter(Number.isFinite));
  const ticks = roundTicks(0, max, 3).map((at) => ({ at, text: tickText(at) }));
  return { min: 0, max, isLog: false, height: max > 0 ? 56 : 10, ticks };
}

/**
 * A value over the time of a run, with the phases of the challenge and a cursor at `time_s`.
 * @param {{ steps: { from_s: number, to_s: number, value: number }[], axis: Axis, challenge: Challenge,
 *   end_s: number, time_s: number, namesPhases: boolean }} chart
 * @param {View} view
 */
export function stepChart({ steps, axis, challenge, end_s, time_s, namesPhases }, view) {
  const { width, theme } = view;
  const top = namesPhases ? 18 : 6;
  const bottom = top + axis.height;
  const x = scaleOf(0, end_s, left, width - 1, false).at;
  const y = scaleOf(axis.min, axis.max, bottom, top, axis.isLog).at;
  const line = steps.map(({ from_s, to_s, value }, i) => {
    if (Number.isNaN(value)) return '';
    const continues = i > 0 && !Number.isNaN(steps[i - 1].value);
    return `${continues ? 'L' : 'M'}${x(from_s)} ${y(Math.min(axis.max, Math.max(axis.min, value)))}H${x(to_s)}`;
  });
  /** @param {string} text @param {number} at @param {number} baseline */
  const label = (text, at, baseline) =>
    mark('text', { x: Math.min(at, width - widthOfText(text, 11) / 2), y: baseline, 'text-anchor': 'middle', 'font-size': 11, fill: theme.faint }, text);
  const edges = [0, challenge.start_s, challenge.window_start_s, end_s].map(x);
  const phases = ['warm-up', 'adapt', 'window'].map(
    (text, i) => widthOfText(text, 11) <= edges[i + 1] - edges[i] && label(text, (edges[i] + edges[i + 1]) / 2, 11),
  );
  return drawing(
    width,
    bottom + 18,
    mark('rect', { x: edges[2], y: top, width: edges[3] - edges[2], height: axis.height, fill: theme.faint, opacity: 0.12 }),
    namesPhases && phases,
    axis.ticks.map(({ at, text }) => gridLine(y(at), text, view)),
    roundTicks(0, end_s, Math.max(2.5, (width - left) / 60)).map((at) => label(`${at} s`, x(at), bottom + 15)),
    mark('path', { d: `M${edges[1]} ${top}V${bottom}`, stroke: theme.faint, 'stroke-dasharray': '3 3' }),
    axis.slo && [mark('path', { d: `M${left} ${y(axis.slo)}H${width}`, stroke: theme.faint }), label('SLO', left + 11, y(axis.slo) - 3)],
    mark('path', { class: 'line', d: line.join(''), fill: 'none', stroke: theme.series[0], 'stroke-width': 2 }),
    mark('path', { d: `M${x(time_s)} ${top - 3}V${bottom + 3}`, stroke: theme.ink, 'stroke-width': 1.5 }),
  );
}
