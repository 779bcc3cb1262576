// Goal: figures say what their results say, in words and marks that a reader can't take for something
// else. Method: small sections as `report` writes them, and what the figures make of them.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { comparisons } from '../src/comparison.js';
import { csvOf } from '../src/csv.js';
import { curves } from '../src/curves.js';
import { arranged, closely, looksOf } from '../src/designs.js';
import { figureFilesOf, figuresOf } from '../src/figures.js';
import { keyRing } from '../src/key_ring.js';
import { loadCurves } from '../src/load.js';
import { moves } from '../src/moves.js';
import { nodeBars } from '../src/node_bars.js';
import { nodeLoads } from '../src/nodes.js';
import { publishedSummary } from '../src/published.js';
import { readableSection } from '../src/series.js';
import { themes } from '../src/style.js';
import { svgText } from '../src/svg.js';
import { paperDrawing, sweepFigure } from '../src/sweep_chart.js';
import { timeline } from '../src/timeline.js';

const pointer = '/metrics/hotspot/node/max_over_mean';
const metrics = [{ pointer, title: 'max', phrase: 'the node load imbalance (max/mean)' }];
const view = { width: 600, theme: themes.light };

/** A section with a point for each label, whose metric has this value and these letters. */
const sectionOf = (points, settings = [{ pointer: '/store/scan_page', title: 'scan_page' }]) => ({
  settings,
  metrics,
  points: Object.entries(points).map(([label, [value, letters]]) => ({
    label,
    names: [label],
    values: settings[0].pointer === '/name' ? { '/name': label } : {},
    metrics: { [pointer]: { value, within: 0.1, letters, text: `${value} ± 0.1` } },
  })),
});

test('names of settings are words, but those that a config gives stay as they are', () => {
  const labels = (section) => readableSection(section).points.map((p) => p.label);
  assert.deepEqual(
    labels(sectionOf({ 'scan_page 1k': [1, 'a'], 'ring, virtual_nodes=4': [2, 'b'] })),
    ['scan page 1k', 'ring, virtual nodes 4'],
  );
  const named = sectionOf({ my_own_1: [1, 'a'], b: [2, 'b'] }, [
    { pointer: '/name', title: 'name' },
  ]);
  assert.deepEqual(labels(named), ['my_own_1', 'b']);
});

test('letters stand only where some points differ', () => {
  const lettersOf = (points) =>
    readableSection(sectionOf(points)).points.map((p) => p.metrics[pointer].letters);
  assert.deepEqual(lettersOf({ a: [1, 'a'], b: [1.1, 'a'] }), ['', '']);
  assert.deepEqual(lettersOf({ a: [1, 'a'], b: [1.1, 'ab'], c: [3, 'b'] }), ['a', 'ab', 'b']);
});

test('who can’t see the bars hears their values, and the note has none of its own', () => {
  const [figure] = comparisons(readableSection(sectionOf({ a: [1, 'a'], b: [3, 'b'] })));
  assert.doesNotMatch(figure.note, /\d/);
  assert.match(figure.spoken, /a: 1 ± 0.1 a; b: 3 ± 0.1 b/);
});

test('of thousands of nodes the hottest has its own load, not that of its quantile', () => {
  const section = sectionOf({ a: [1.58, ''] });
  section.points[0].nodes = { quantiles: true, loads: [1.48, 1, 0.5], best: 1, chance: 1.01 };
  const [figure] = nodeLoads(section);
  assert.match(figure.note, /^Load imbalance: 1.58x max\/mean/);
  assert.equal(figure.rows[0].load_over_mean, 1.58);
});

test('the note on the load by node has the imbalance of the tables, without idle nodes', () => {
  const section = sectionOf({ a: [3.08, ''] });
  const serving = { count: 2, imbalance: 1.03, shards: true };
  section.points[0].nodes = { loads: [3.08, 2.9, 0.01, 0.01, 0, 0], best: 1, chance: 1.01, serving };
  const [{ note }] = nodeLoads(section);
  assert.match(note, /^Load imbalance: 1.03x max\/mean over 2 shards/);
  assert.doesNotMatch(note, /3.08/);
});

test('the bar of an unfinished move tells the planned share from the part that has moved', () => {
  const moved = { over_all: 0.5, least: 0.5, unfinished: { sent_fraction: 0.2, text: '1 GiB of 5 GiB' } };
  const points = [{ label: 'a', design: 'a', names: ['a'], moved }];
  const [figure] = moves({ points });
  const [sent, left] = [...svgText(figure.draw(view)).matchAll(/<rect [^>]*width="([\d.]+)"/g)].map((m) => Number(m[1]));
  assert.ok(Math.abs(sent / (sent + left) - 0.2) < 0.001);
  assert.ok(figure.note.includes(moved.unfinished.text));
});

/** A sweep over strategies, skews and sizes. */
const grid = {
  name: 'grid',
  expect: [],
  settings: [
    { pointer: '/store/placement/strategy', title: 'strategy' },
    { pointer: '/workload/keys/distribution/zipf', title: 'zipf' },
    { pointer: '/cluster/nodes', title: 'nodes' },
  ],
  metrics,
  points: ['modulo', 'ring', 'jump'].flatMap((strategy, s) =>
    [0.6, 0.99, 1.2].flatMap((zipf) =>
      [10, 20].map((nodes) => ({
        label: `${strategy}, zipf ${zipf}, nodes ${nodes}`,
        names: [strategy, String(zipf), String(nodes)],
        values: {
          '/store/placement/strategy': strategy,
          '/workload/keys/distribution/zipf': zipf,
          '/cluster/nodes': nodes,
        },
        metrics: { [pointer]: { value: 1 + s * zipf * nodes, text: '' } },
      })),
    ),
  ),
};

test('an axis has the swept values, and a panel for each size', () => {
  const [figure] = curves(arranged(grid));
  const texts = svgText(figure.draw(view)).match(/(?<=>)[^<>]+(?=<\/text>)/g);
  for (const text of ['0.6', '0.99', '1.2', 'nodes 10', 'nodes 20', 'modulo', 'ring', 'jump']) {
    assert.ok(texts.includes(text), text);
  }
});

test('a design has one look, whatever it meets, and no two have the same', () => {
  assert.deepEqual([...looksOf(arranged(grid), themes.light).keys()], ['modulo', 'ring', 'jump']);
  const many = { points: Array.from({ length: 24 }, (_, i) => ({ design: `d${i}` })) };
  const looks = [...looksOf(many, themes.light).values()].map((look) => JSON.stringify(look));
  assert.equal(new Set(looks).size, 24);
});

test('figures that look closely show each design at the same size and skew', () => {
  const { points, shown } = closely(arranged(grid));
  assert.deepEqual(
    points.map((p) => [
      p.label,
      p.values['/cluster/nodes'],
      p.values['/workload/keys/distribution/zipf'],
    ]),
    [
      ['modulo', 20, 1.2],
      ['ring', 20, 1.2],
      ['jump', 20, 1.2],
    ],
  );
  assert.match(shown, /zipf 1.2, nodes 20/);
});

test('measurements are points beside the predicted lines, also beyond their ends', () => {
  const at = (rate_per_s, p50, p99) => ({ rate_per_s, latency_us: { request: { p50, p99 } } });
  const curve = [at(100, 50, 200), at(200, 60, 400)];
  const measured = [at(100, 55, 210), at(400, 70, null)];
  const load = { bounds: [], designs: [{ name: 'get', curve, measured }] };
  const [figure] = loadCurves({ load, points: [] });
  const drawn = svgText(figure.draw(view));
  const across = [...drawn.matchAll(/d="M([\d.]+) [\d.]+a/g)].map((m) => Number(m[1]));
  assert.equal(across.length, 3);
  assert.ok(Math.max(...across) < view.width);
  assert.equal(figure.rows.filter((row) => row.design === 'get, measured').length, 2);
});

test('where too many requests fail for a percentile, the line is at the top, and not lower than others', () => {
  const at = (rate_per_s, p99) => ({ rate_per_s, latency_us: { get: { p50: 1000, p99 } } });
  const load = {
    today: 100,
    bounds: [{ operation: 'get', percentile: 'p99', at_most: 20000 }],
    designs: [
      {
        name: 'fails',
        limit: { value: 150, low: 140, high: 160 },
        curve: [at(100, 2000), at(200, 'Infinity')],
      },
      {
        name: 'slow',
        limit: { value: 220, low: 210, high: 230 },
        curve: [at(100, 2000), at(200, 90000)],
      },
    ],
  };
  const [figure] = loadCurves({ load, points: [] });
  const drawn = svgText(figure.draw(view));
  const ends = (style) =>
    [...drawn.matchAll(/d="M[\d.]+ [\d.]+L[\d.]+ ([\d.]+)" fill="none"([^>]*)/g)]
      .filter((m) => m[2].includes(style))
      .map((m) => Number(m[1]));
  // The way to "unbounded" is dotted, since nobody knows it.
  const [fails, slow] = [ends('stroke-dasharray="2 4"'), ends('stroke-width="2.2"')];
  assert.deepEqual([fails.length, slow.length], [1, 1]);
  assert.ok(fails[0] < slow[0], `${fails} ${slow}`);
  for (const text of [
    'unbounded',
    'SLO: p99 &lt; 20 ms',
    'configured load, 100 ops/s',
    'slow: 220 ops/s',
  ]) {
    assert.ok(drawn.includes(`>${text}<`), text);
  }
});

test('a sweep over rate and nodes shows the objective of its config, and where that holds', () => {
  const [rate, nodes] = ['/workload/arrivals/rate', '/cluster/nodes'];
  const p99 = '/metrics/ops/get/latency_us/p99';
  const points = [3, 6].flatMap((n) =>
    [1, 2, 4].map((k) => ({
      label: `nodes ${n}, rate ${k}k/s`,
      names: [String(n), `${k}k/s`],
      values: { [nodes]: n, [rate]: `${k}k/s` },
      metrics: { [p99]: { value: (9000 * k) / n, text: `${(9 * k) / n}ms` } },
      latency_us: { get: { p50: 1000, p99: (9000 * k) / n } },
      holds: (9 * k) / n <= 4,
    })),
  );
  const [load, map] = figuresOf({
    settings: [nodes, rate].map((setting) => ({ pointer: setting, title: setting })),
    metrics: [{ pointer: p99, title: 'get p99', phrase: 'the p99 latency of get' }],
    objective: [{ metric: p99, at_most: 4000, text: 'get p99 < 4ms' }],
    points,
  });
  assert.ok(svgText(load.draw(view)).includes('>SLO: p99 &lt; 4 ms<'));
  assert.match(map.note, /SLO: get p99 < 4ms\./);
  assert.deepEqual(
    map.rows.map((row) => row.holds),
    [true, false, false, true, true, false],
  );
});

test('the ranked metric comes first under its label, with flags and without letters', () => {
  const p99 = '/metrics/requests/latency_us/p99';
  const section = sectionOf({ a: [1, 'a'], b: [3, 'b'] });
  section.metrics = [...metrics, { pointer: p99, title: 'all p99', label: 'p99', phrase: 'the p99 latency' }];
  section.points.forEach((p, i) => (p.metrics[p99] = { value: 9 - 5 * i, letters: 'ab'[i], text: `${9 - 5 * i}us` }));
  section.ranking = {
    metric: p99,
    groups: [{ order: [1, 0], result: 'winner', leaders: [1] }],
    flags: ['misses SLO', ''],
  };
  const [figure] = figuresOf(readableSection(section));
  assert.deepEqual([figure.title, figure.note], ['p99', 'Lower is better.']);
  const drawn = svgText(figure.draw(view));
  for (const text of ['a (misses SLO)', 'b', '9us', '4us']) assert.ok(drawn.includes(`>${text}<`), text);
});

test('the map of winners follows the ranking, and there is none without one', () => {
  // Each cell of skew and size is a group: modulo has the lowest imbalance, but misses the SLO.
  const ranking = {
    metric: pointer,
    groups: [0, 1, 2, 3, 4, 5].map((i) => ({
      order: [i + 6, i + 12, i],
      result: i === 0 ? 'tie' : 'winner',
      leaders: i === 0 ? [6, 12] : [i + 6],
    })),
    flags: grid.points.map((_, i) => (i < 6 ? 'misses SLO' : '')),
  };
  const cells = (section) => figuresOf(readableSection(section)).find((f) => f.id === 'winners')?.rows;
  assert.deepEqual(
    cells({ ...grid, ranking }).map(({ best, surely }) => [best, surely]),
    [['ring', false], ...Array(5).fill(['ring', true])],
  );
  assert.equal(cells(grid), undefined);
});

test('the capacity of a single design has a bar', () => {
  const section = { ...sectionOf({ a: [5, ''] }), metrics: [{ ...metrics[0], always_drawn: true }] };
  const [figure] = figuresOf(readableSection(section));
  assert.ok(svgText(figure.draw(view)).includes('>5 ± 0.1<'));
});

test('of an arc that grows when a node leaves, only the new part has its full colour', () => {
  const before = [[0.1, 1], [0.8, 0], [1, 2]];
  const after = [[0.1, 1], [1, 0]];
  const drawn = svgText(keyRing({ before, after, left: [2] }, view));
  const pale = [...drawn.matchAll(/fill-opacity="0.3"[^>]*><title>([^<]*) of the ring/g)];
  assert.deepEqual(
    pale.map((m) => m[1]),
    ['node 1: 10%', 'node 0: 70%'],
  );
});

test('a metric that is unknown for all points stops no page', () => {
  const unknown = {
    ...grid,
    points: grid.points
      .slice(0, 2)
      .map((p) => ({ ...p, metrics: { [pointer]: { value: null, text: '-' } } })),
  };
  for (const section of [unknown, { ...unknown, settings: unknown.settings.slice(0, 1) }])
    figuresOf(section);
});

test('published values are counted by how far the measured ones are from them', () => {
  const row = (published, measured, allowed = '0 to 9') => ({ published, measured, allowed });
  const { rows } = publishedSummary([
    row('2', '2'),
    row('100', '98.5'),
    row('1', '1.3'),
    row('1', '7', 'at least 1'), // a limit
    row('0', '0'), // has no ratio
  ]);
  assert.deepEqual(
    rows.map((r) => r.values),
    [1, 1, 0, 0, 1],
  );
  assert.equal(publishedSummary([]), null);
});

test('a bar that is higher than the axis is broken', () => {
  const broken = (most) =>
    svgText(nodeBars({ shares: [0.7, 0.3], of: 'load', most }, view)).split('class="broken"')
      .length - 1;
  assert.equal(broken(1), 0);
  assert.equal(broken(0.5), 1);
  const even = (most) =>
    svgText(nodeBars({ shares: [0.7, 0.3], of: 'load', most, even: true }, view)).includes(
      'stroke-dasharray',
    );
  assert.deepEqual([even(1), even(0.4)], [true, false]); // an even share of 50% is beyond the axis
});

test('--figures also writes the charts that the page omits because the designs are alike', () => {
  const [stored] = JSON.parse(readFileSync('../../results/reference/feed/one_message.json', 'utf8')).sections;
  for (const point of stored.points) Object.assign(point, { ...stored.points[0], values: point.values, label: point.label });
  const section = readableSection(stored);
  for (const id of ['post_p99', 'slowest']) {
    assert.ok(!figuresOf(section).some((f) => f.id === id), id);
    assert.ok(figureFilesOf(section).some((f) => f.id === id), id);
  }
});

test('the label of a max throughput with a wide interval goes below it, within the figure', () => {
  const at = (rate_per_s) => ({ rate_per_s, latency_us: { get: { p50: 1000, p99: 2000 } } });
  const labelWith = (low, high) => {
    const designs = [{ name: 'a', limit: { value: 100, low, high }, curve: [at(10), at(200)] }];
    const drawn = svgText(loadCurves({ load: { bounds: [], designs }, points: [] })[0].draw(view));
    const [tag] = /<text[^>]*>max throughput 100 ops/.exec(drawn);
    return ['x', 'y'].map((name) => Number(new RegExp(` ${name}="([^"]+)"`).exec(tag)[1]));
  };
  const [[, besideY], [x, y]] = [labelWith(95, 105), labelWith(5, 195)];
  assert.ok(y > besideY + 10, `${y} ${besideY}`);
  assert.ok(x > view.width / 2 && x <= view.width, `${x}`);
});

test('the axis of latency bars has the unit of the longest bar’s label', () => {
  const unit = (value, within) => {
    const section = sectionOf({ a: [500, ''], b: [value, ''] });
    section.points[1].metrics[pointer].within = within;
    const [figure] = comparisons(arranged({ ...section, metrics: [{ ...metrics[0], dimension: 'microseconds' }] }));
    return />(µs|ms)</.exec(svgText(figure.draw(view)))[1];
  };
  // The labels are 1.00ms, 2.50ms and 990 ± 20us.
  assert.deepEqual([unit(999.7, 0), unit(2500, 'Infinity'), unit(990, 20)], ['ms', 'ms', 'µs']);
});

test('a timeline’s CSV has the rate of a partial last interval, and the columns of every design', () => {
  const point = (label, more) => ({
    label,
    events: [],
    moves: [],
    challenge: { start_s: 0, window_start_s: 0, window_end_s: 1.5 },
    timeline: { interval_s: 1, start_s: [0, 1], completed: [100, 50], failed: [0, 0], p99_us: [9, 9], ...more },
  });
  const [{ rows }] = timeline({ points: [point('plain'), point('cached', { hit_ratio: [0.5, 0.5] })] });
  assert.equal(
    csvOf(rows),
    'point,start_s,completed_per_s,p99_us,failed_per_s,hit_percent\nplain,0,100,9,0,\nplain,1,100,9,0,\ncached,0,100,9,0,50\ncached,1,100,9,0,50\n',
  );
});

test('a logarithmic axis has a tick below its lowest value', () => {
  const ticksOf = (values) => {
    const x = { title: 'nodes', unit: '', ticks: values.map((_, i) => ({ at: i + 1, text: `n${i}` })) };
    const marks = values.map((value, i) => ({ x: i, series: 0, panel: 0, value, low: null, high: null, text: '' }));
    const chart = { id: 'c', metric: 'm', x, y: { title: 'p99', unit: 'ms' }, series: [''], panels: [''], marks };
    return [...svgText(paperDrawing(sweepFigure(chart))).matchAll(/>([\d.]+)<\/text>/g)].map((m) => Number(m[1]));
  };
  assert.deepEqual(ticksOf([2.48, 4, 242]), [1, 10, 100]);
  assert.deepEqual(ticksOf([3.5, 60]), [2, 5, 10, 20, 50]);
});
