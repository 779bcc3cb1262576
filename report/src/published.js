// Compares measured figures with published ones. Each config has a row, with a dot for each figure.
import { barChart } from './bar_chart.js';
import { widthOfText } from './style.js';

function rowsOf(sections) {
  return sections.flatMap((section) =>
    (section.published ?? []).map((row) => ({
      ...row,
      config: section.name,
      measured_over_published: Number(row.measured) / Number(row.published),
      // Here the published figure is a limit, and any value within it is equally good.
      kind: /^at (least|most)/.test(row.allowed) ? 'a limit' : 'a value',
    })),
  );
}

function spec(rows, { width, theme }) {
  const names = [...new Set(rows.map((r) => r.config))];
  const labels = Math.min(width / 2, Math.max(...names.map((name) => widthOfText(name))) + 12);
  return {
    width,
    height: names.length * 18,
    autosize: { type: 'fit-x', contains: 'padding' },
    data: { values: rows },
    layer: [
      {
        data: { values: [{ same: 1 }] },
        mark: { type: 'rule', color: theme.faint, strokeWidth: 1.5 },
        encoding: { x: { field: 'same', type: 'quantitative' } },
      },
      {
        mark: { type: 'point', filled: true, size: 55, opacity: 0.6 },
        encoding: {
          x: {
            field: 'measured_over_published',
            type: 'quantitative',
            title: 'simulated / published',
            scale: { zero: false, nice: true },
            axis: { format: '~r', tickCount: Math.floor((width - labels) / 80) },
          },
          y: {
            field: 'config',
            sort: null,
            title: null,
            axis: { ticks: false, domain: false, grid: true, labelLimit: labels },
          },
          color: {
            field: 'kind',
            sort: null,
            title: 'the source gives',
            scale: { domain: ['a value', 'a limit'], range: theme.series.slice(0, 2) },
            legend: { orient: 'top' },
          },
          shape: {
            field: 'kind',
            title: 'the source gives',
            scale: { domain: ['a value', 'a limit'], range: ['circle', 'triangle-right'] },
          },
          tooltip: ['config', 'what', 'published', 'measured', 'allowed', 'in'].map((field) => ({
            field,
          })),
        },
      },
    ],
  };
}

// How far a measured value is from the published one, as a part of it.
const distances = [
  { point: 'within 1%', to: 0.01 },
  { point: '1 to 2%', to: 0.02 },
  { point: '2 to 5%', to: 0.05 },
  { point: '5 to 10%', to: 0.1 },
  { point: 'more than 10%', to: Infinity },
];

/**
 * One figure for all published values together, for the first page of the atlas; null if there are too
 * few. `rows` have what is published, measured and allowed.
 */
export function publishedSummary(rows) {
  const off = rowsOf([{ published: rows }])
    .filter((r) => r.kind === 'a value' && Number.isFinite(r.measured_over_published))
    .map((r) => Math.abs(r.measured_over_published - 1));
  if (off.length < 2) return null;
  const counts = distances.map(({ point, to }, i) => ({
    point,
    values: off.filter((d) => d <= to && d > (distances[i - 1]?.to ?? -1)).length,
  }));
  return {
    id: 'published',
    title: `Deviation of ${off.length} simulated values from the published ones`,
    note: '',
    reading: '',
    spoken: counts.map(({ point, values }) => `${point}: ${values}`).join(', '),
    rows: counts,
    draw: (view) =>
      barChart(
        {
          title: 'number of values',
          rows: counts.map(({ point, values }) => ({
            name: point,
            parts: [{ value: values, colour: view.theme.series[0] }],
            text: String(values),
          })),
        },
        view,
      ),
  };
}

/** The figures about published results; there are none if the configs repeat no such results. */
export function publishedFigures(sections) {
  const all = rowsOf(sections);
  // A published figure may be 0.
  const rows = all.filter((r) => Number.isFinite(r.measured_over_published));
  if (rows.length < 2) return [];
  const values = rows.filter((r) => r.kind === 'a value');
  const near = values.filter((r) => Math.abs(r.measured_over_published - 1) <= 0.05).length;
  return [
    {
      id: 'published',
      title: 'Simulated and published results',
      note: `${near} of ${values.length} published values are reproduced within 5%; each config states and justifies its tolerance. If the source gives only a limit, any value that satisfies it passes.`,
      reading: '',
      rows: rows.map(({ kind, ...row }) => row),
      spec: (view) => spec(rows, view),
    },
  ];
}
