// Goal: in the figure of what the slowest requests waited for, a point whose requests never came back
// does not look better than one that answered all. Method: the figure of points made for it.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { themes } from '../src/style.js';
import { svgText } from '../src/svg.js';
import { waits } from '../src/waits.js';

const slowest = (us) => ({
  client_wait: 0,
  network: us,
  queue: 0,
  service: 0,
  retry: 0,
  straggler: 0,
});
const point = (name, never, us) => ({ label: name, names: [name], never, slowest: slowest(us) });
const lengths = (points) => {
  const [figure] = waits({ points });
  const drawn = svgText(figure.draw({ width: 700, theme: themes.light }));
  // A bar follows the name of its point.
  const all = {};
  for (const [, point, bar] of drawn.matchAll(/text-anchor="end">(\w+)<\/text>((?:<rect.*?<\/rect>)+)/g)) {
    all[point] = [...bar.matchAll(/ width="([\d.]+)"/g)].reduce((sum, m) => sum + Number(m[1]), 0);
  }
  return { all, figure };
};

test('a point whose requests never came back has the longest bar', () => {
  const { all, figure } = lengths([point('node', 0.086, 900), point('zone', 0.001, 30_000)]);
  assert.ok(all.node > all.zone, JSON.stringify(all));
  assert.deepEqual(figure.rows[0], {
    point: 'node',
    waited_for: 'an answer that never came',
    mean_us: Infinity,
  });
});

test('without such a point the bars are the times', () => {
  const { all, figure } = lengths([point('ring', 0, 2_000), point('jump', 0.01, 1_000)]);
  assert.ok(Math.abs(all.ring / all.jump - 2) < 0.01, JSON.stringify(all));
  assert.deepEqual([...new Set(figure.rows.map((row) => row.point))], ['ring', 'jump']);
});

test('where nothing came back there is nothing to show', () => {
  assert.deepEqual(waits({ points: [point('node', 0.5, 900)] }), []);
});
