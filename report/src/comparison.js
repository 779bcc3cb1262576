// Compares points side by side. Each metric has a figure, with confidence intervals and with
// letters that tell which points differ.
import { barChart } from './bar_chart.js';
import { distinct, looksOf, marked } from './designs.js';
import { withFlag } from './series.js';
import { directionOf, meaningOf, numberOf, textOf, titleOf, unitOf } from './units.js';

function rowsOf(section, metric) {
  return section.points
    .filter((p) => p.metrics[metric.pointer])
    .map((p) => {
      const figure = p.metrics[metric.pointer];
      return {
        ...marked(p),
        hue: p.hue,
        group: p.group,
        standing: p.standing,
        value: numberOf(figure.value),
        within: numberOf(figure.within),
        ends: [numberOf(figure.low), numberOf(figure.high)],
        letters: figure.letters,
        text: figure.value === null ? 'none' : textOf(figure),
        // Without an interval it comes from one run alone.
        runs: Number.isFinite(numberOf(figure.value)) && figure.within === null ? 1 : p.runs,
      };
    });
}

/**
 * Whether all known values are so close that the difference decides nothing. The table shows them
 * anyway.
 */
function alike(rows) {
  const values = rows.map((r) => r.value).filter((v) => !Number.isNaN(v));
  if (values.length === 0) return true;
  const [least, most] = [Math.min(...values), Math.max(...values)];
  return least === most || most - least < 0.02 * most;
}

/** The rows in the order of their bars, with their names: a grid by group, and otherwise the best first. */
function laidOut(rows) {
  const groups = distinct(rows.map((r) => r.group));
  if (groups.length < 2 || groups.length === rows.length || rows.some((r) => !r.hue || !r.group)) {
    return [...rows]
      .sort((a, b) => (a.standing?.position ?? 0) - (b.standing?.position ?? 0))
      .map((r) => ({ ...r, name: r.point }));
  }
  return groups.flatMap((group) =>
    rows.filter((r) => r.group === group).map((r, i) => ({ ...r, name: r.hue, heading: i === 0 && group })),
  );
}

function draw(section, rows, { pointer, dimension }, view) {
  // The axis has the unit of the longest bar's label, which is rounded and ignores the interval.
  const longest = Math.max(...rows.map((r) => r.value).filter(Number.isFinite), 0);
  const { unit, factor } = unitOf(dimension, longest / 0.9995);
  const percent = unit === '%';
  const looks = looksOf(section, view.theme);
  const end = (row, i, otherwise) => (Number.isNaN(row.ends[i]) ? otherwise : row.ends[i]) * factor;
  return barChart(
    {
      percent,
      title: percent ? '' : unit || (pointer.endsWith('_over_mean') ? 'max/mean' : ''),
      rows: laidOut(rows).map((r) => ({
        heading: r.heading,
        name: r.point === 'result' ? '' : withFlag(r.name, r.standing),
        parts: [
          {
            value: (r.value || 0) * factor,
            colour: looks.get(r.first).colour,
            told: `${r.point}: ${r.text}${r.runs > 1 ? `, ${r.runs} seeds` : ''}`,
          },
        ],
        low: end(r, 0, Math.max(0, r.value - r.within)),
        high: Math.min(percent ? 100 : Infinity, end(r, 1, r.value + r.within)),
        text: r.text,
      })),
    },
    view,
  );
}

// Numbers that only name something, such as a node, have no size: the table is enough.
const naming = /\/(id|backend)$/;

export function comparisons(section) {
  return section.metrics.flatMap((metric) => {
    if (naming.test(metric.pointer)) return [];
    const rows = rowsOf(section, metric);
    const isRanked = metric.pointer === section.ranking?.metric;
    if (!metric.always_drawn && (rows.length < 2 || (alike(rows) && !isRanked && !section.drawsAlike))) return [];
    if (rows.every((r) => Number.isNaN(r.value))) return [];
    const title = titleOf(metric);
    const values = rows.map(({ point, text }) => (point === 'result' ? text : `${point}: ${text}`)).join('; ');
    const reading = rows.some((r) => r.letters)
      ? '± is a 95% confidence interval; bars that share a letter do not differ significantly.'
      : rows.some((r) => r.within > 0)
        ? '± is a 95% confidence interval.'
        : '';
    return [
      {
        id: metric.title,
        title,
        metric: metric.pointer,
        note: [meaningOf(metric), directionOf(metric, section)].filter(Boolean).join(' '),
        reading,
        spoken: `${meaningOf(metric)} ${values}. ${reading}`.trim(),
        rows: rows.map(({ point, value, within, letters, runs }) => ({
          point,
          value,
          within,
          letters,
          runs,
        })),
        draw: (view) => draw(section, rows, metric, view),
      },
    ];
  });
}
