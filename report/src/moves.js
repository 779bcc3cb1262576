// Shows how much data moved when nodes joined or left, and how much had to move at least.
import { barChart } from './bar_chart.js';
import { looksOf, marked } from './designs.js';
import { numberOf, readable } from './units.js';

function rowsOf(points) {
  return points.map((p) => ({
    ...marked(p),
    moved: numberOf(p.metrics?.['/metrics/rebalance/keys_moved_over_all']?.value ?? p.moved.over_all),
    least: numberOf(p.moved.least),
    unfinished: p.moved.unfinished,
  }));
}

function draw(section, rows, view) {
  const looks = looksOf(section, view.theme);
  return barChart(
    {
      percent: true,
      title: 'share of all replicas moved',
      rows: rows.map(({ point, first, moved, least, unfinished }) => ({
        name: point === 'result' ? '' : point,
        parts: [
          { value: 100 * moved * (unfinished?.sent_fraction ?? 1), colour: looks.get(first).colour },
          ...(unfinished ? [{ value: 100 * moved * (1 - unfinished.sent_fraction), colour: view.theme.stays }] : []),
        ],
        text: `${readable(100 * moved)}%${unfinished ? ' planned' : ''}`,
        least: 100 * least,
      })),
    },
    view,
  );
}

export function moves(section) {
  const rows = rowsOf(section.points.filter((p) => numberOf(p.moved?.over_all) > 0));
  if (rows.length === 0) return [];
  const lines = rows.some((r) => r.least > 0)
    ? 'Lines mark the ideal: the minimum data movement that balances the nodes after they joined or left.'
    : 'No node joined or left, so the ideal is 0.';
  const unfinished = rows
    .filter((r) => r.unfinished)
    .map((r) => (rows.length > 1 ? `${r.point}: ` : '') + r.unfinished.text);
  return [
    {
      id: 'moved',
      title: 'Data moved by rebalancing',
      note: unfinished.length > 0 ? `${lines} The pale part of a bar has yet to move. Moved when the run ended: ${unfinished.join('; ')}.` : lines,
      rows: rows.map(({ point, moved, least }) => ({ point, moved, least })),
      draw: (view) => draw(section, rows, view),
    },
  ];
}
