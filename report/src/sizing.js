// @ts-check
// The table and figure of the clusters that `capacity --fewest-nodes` or `--rate` has sized. Results of earlier
// releases have only the minimum, and get neither.
/** @import { Figure, Section, Table } from './types.js' */
/** @import { View } from './sweep_chart.js' */
import { barChart } from './bar_chart.js';
import { sweepFigure } from './sweep_chart.js';
import { numberOf } from './units.js';

const kinds = /** @type {const} */ (['nodes', 'caches', 'routers']);

/** The cheapest design first, as in the terminal. @param {Section} section */
const sizedDesigns = ({ points }) =>
  points
    .flatMap(({ label, sized, metrics }) => (sized ? [{ design: label, ...sized, minimum: sized.estimate ? NaN : numberOf(metrics.nodes.value) }] : []))
    .sort((a, b) => (a.price ?? a.cores ?? Number.MAX_VALUE) - (b.price ?? b.cores ?? Number.MAX_VALUE));

/** @typedef {ReturnType<typeof sizedDesigns>[0]} SizedDesign */

/** @param {SizedDesign} design */
const nameOf = ({ design, recommended }) => (recommended ? `${design} (recommended)` : design);

/** @param {number | null} count */
const countText = (count) => (count && Number.isFinite(count) ? count.toLocaleString('en', { maximumFractionDigits: 1 }) : '-');

/** @param {SizedDesign} design @param {typeof kinds[number]} kind */
const machinesText = (design, kind) => `${countText(design[kind])} ${design[kind] === 1 ? kind.slice(0, -1) : kind}`;

/** @param {SizedDesign} design */
function limitText({ nodes, limit, challenge }) {
  if (!limit) return nodes ? 'the minimum size' : '-';
  return challenge ? `${limit} in "${challenge}"` : limit;
}

/** @param {Section} section @returns {Table[]} */
export function sizingTables(section) {
  const designs = sizedDesigns(section);
  if (designs.length === 0) return [];
  const all = /** @type {const} */ ([...kinds, 'cores', 'price', 'normal_nodes', 'minimum']);
  const counts = all.filter((name) => name === 'nodes' || designs.some((d) => d[name]));
  const titleOf = (/** @type {string} */ name) => ({ normal_nodes: 'no challenges', minimum: 'no headroom' })[name] ?? name;
  return [
    {
      caption: 'Machines',
      columns: [{ title: 'design' }, ...counts.map((name) => ({ title: titleOf(name), number: true })), { title: 'limited by', long: true }],
      rows: designs.map((d) => [nameOf(d), ...counts.map((name) => countText(d[name])), limitText(d)]),
      note: `Nodes: ${designs[0].estimate ? 'estimated, ' : ''}with headroom, in even zones.`,
    },
  ];
}

/** @param {SizedDesign[]} designs @param {View} view */
function drawStacked(designs, view) {
  const rows = designs.map((d) => {
    const parts = kinds.flatMap((kind, i) => (d[kind] ? [{ value: d[kind], colour: view.theme.series[i], told: machinesText(d, kind) }] : []));
    const least = Number.isFinite(d.minimum) ? d.minimum : 0;
    return { name: nameOf(d), parts, least, text: parts.map(({ told }) => told).join(' + ') || (least ? 'no size has headroom' : 'no size found') };
  });
  return barChart({ rows, title: 'machines', percent: false }, view);
}

/** A paper has no colors and no note, so it gets separate bars and a legend. @param {SizedDesign[]} designs @param {View} view */
function drawForPaper(designs, view) {
  const series = /** @type {const} */ (['minimum', ...kinds]).filter((name) => designs.some((d) => d[name]));
  return sweepFigure({
    id: '',
    metric: '',
    x: { title: 'design', unit: '', ticks: designs.map((d) => ({ text: d.nodes ? nameOf(d) : `${d.design} (no size)` })) },
    y: { title: 'machines', unit: '' },
    series: series.map((name) => (name === 'nodes' ? 'nodes with headroom' : name)),
    panels: [''],
    marks: designs
      .flatMap((d, x) => series.map((name, s) => ({ x, series: s, panel: 0, value: d[name] ?? 0, low: null, high: null, text: countText(d[name]) })))
      .filter(({ value }) => value > 0),
  }).draw(view);
}

/** @param {Section} section @returns {Figure[]} */
export function sizingFigures(section) {
  const designs = sizedDesigns(section);
  if (designs.length === 0) return [];
  return [
    {
      id: 'machines',
      title: 'Machines needed with headroom',
      note: designs[0].estimate
        ? 'The sizes are estimates.'
        : 'The line across a bar marks the fewest nodes that hold, without headroom or even zones.',
      isOverview: true,
      rows: designs,
      draw: (/** @type {View} */ view) => (view.maxHeight ? drawForPaper : drawStacked)(designs, view),
    },
  ];
}
