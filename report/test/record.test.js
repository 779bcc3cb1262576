// @ts-check
// Goal: every stored result opens with a verdict and a chart of its ranked metric, and users' text stays
// text in Markdown. Method: the reference results, and small sections; no browser is needed.
/** @import { Figure } from '../src/types.js' */
import assert from 'node:assert/strict';
import { readFileSync, readdirSync } from 'node:fs';
import { test } from 'node:test';
import { figureFilesOf, figuresOf } from '../src/figures.js';
import { markdownOf } from '../src/markdown.js';
import { withoutRepeatedPlans } from '../src/plan_record.js';
import { recordOf } from '../src/record.js';
import { readableSection } from '../src/series.js';
import { themes } from '../src/style.js';
import { equalMetrics } from '../src/subject.js';
import { svgText } from '../src/svg.js';

const references = new URL('../../results/reference/', import.meta.url);
const stored = readdirSync(references, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .flatMap(({ name }) => readdirSync(new URL(name, references)).map((file) => `${name}/${file}`))
  .map((file) => readableSection(JSON.parse(readFileSync(new URL(file, references), 'utf8')).sections[0]));

const cpu = { pointer: '/metrics/hotspot/node/max', title: 'node max', label: 'max CPU', phrase: 'the max CPU' };

/**
 * A section with a point for each list of names. The nth point has the value n in every metric.
 * @param {string[]} settings @param {string[][]} names
 */
const sectionOf = (settings, names, metrics = [cpu], more = {}) =>
  readableSection({
    name: 'n',
    question: 'Which?',
    answer: '',
    expect: [],
    warnings: [],
    settings: settings.map((pointer) => ({ pointer, title: pointer.split('/').at(-1) })),
    metrics,
    points: names.map((own, i) => ({
      label: own.join(', '),
      names: own,
      values: Object.fromEntries(settings.map((pointer, j) => [pointer, own[j]])),
      metrics: Object.fromEntries(metrics.map((m) => [m.pointer, { value: i + 1, letters: '', text: `${i + 1}` }])),
    })),
    ...more,
  });

/** @param {Required<Figure>} figure */
const drawn = (figure) => svgText(figure.draw({ width: 600, theme: themes.light }));

test('every reference result has a verdict, and no chart twice', () => {
  assert.ok(stored.length > 100);
  for (const section of stored) {
    const figures = figuresOf(section);
    assert.ok(recordOf(section, figures).verdicts.length > 0, section.name);
    assert.equal(new Set(figures.map((f) => f.id)).size, figures.length, section.name);
  }
});

test('the chart of a record shows the ranked metric, or is a map or a curve that includes it', () => {
  for (const section of stored) {
    const [chart] = recordOf(section, figuresOf(section)).charts;
    const isRanked = (/** @type {{ pointer: string }} */ m) => m.pointer === section.ranking?.metric;
    if (!chart || !section.metrics.some(isRanked) || equalMetrics(section).some(isRanked)) continue;
    const includesIt = ['winners', 'scorecard', 'objective', 'load', 'moved'].includes(chart.id);
    assert.ok(includesIt || chart.metric === section.ranking.metric, `${section.name}: ${chart.title}`);
  }
});

test('of two metrics with the same values, the ranked one stays', () => {
  const twin = { ...cpu, pointer: '/metrics/hotspot/node/hottest/0/load', title: 'node max load' };
  const section = sectionOf(['/name'], [['a'], ['b']], [twin, cpu], { ranking: { metric: cpu.pointer } });
  assert.deepEqual(section.metrics, [cpu]);
});

test('a grid is grouped by one setting and colored by the other', () => {
  const names = ['modulo', 'ring', 'jump'].flatMap((strategy) => ['all', 'one'].map((read) => [strategy, read]));
  const svg = drawn(figuresOf(sectionOf(['/store/placement/strategy', '/store/read'], names))[0]);
  const [blue, orange] = themes.light.series;
  assert.deepEqual(svg.match(/(?<=<rect [^>]*fill=")#\w+/g), [blue, orange, blue, orange, blue, orange]);
  assert.deepEqual(svg.match(/(?<=font-weight="600">)\w+/g), ['modulo', 'ring', 'jump']);
});

test('names of operations and columns keep their case and their underscores', () => {
  for (const name of ['read_channel', 'post']) {
    const metric = { pointer: `/metrics/ops/${name}/latency_us/p99`, title: 't', label: `${name} p99`, phrase: 'p' };
    const [figure] = figuresOf(sectionOf(['/table/shard_key'], [['user_id'], ['teamId']], [metric]));
    assert.equal(figure.title, `${name} p99`);
    assert.match(drawn(figure), />user_id<.*>teamId</);
  }
});

test('the verdict comes first, wherever the summary has it', () => {
  const summary = ['Headroom: 20% more load', '[zipf 1] Fewest nodes for 40k ops/s: 6 nodes'];
  const section = sectionOf([], [[]], [cpu], { ranking: { summary }, answer: summary.join('. ') });
  const { verdicts, facts, authored } = recordOf(section, []);
  assert.deepEqual([verdicts, facts, authored], [[summary[1]], [{ label: 'Headroom', text: '20% more load' }], '']);
});

test('Markdown escapes markup in users’ text, and nothing else', () => {
  const names = [['a|b'], ['user_id'], ['_x_ <b>\n[l](u)']];
  const section = sectionOf(['/name'], names, [cpu], { question: '*Is* p99 < 5ms & `ok`? #', answer: '1. no' });
  const lines = markdownOf(section, recordOf(section, figuresOf(section)), ['my charts/n.svg']).split('\n');
  assert.deepEqual(lines.filter(Boolean), [
    '## \\*Is\\* p99 < 5ms & \\`ok\\`? \\#',
    '**1\\. no**',
    '| design | max CPU |',
    '| --- | ---: |',
    '| a\\|b | 1 |',
    '| user_id | 2 |',
    '| \\_x\\_ \\<b> \\[l\\](u) | 3 |',
    '![Max CPU](my%20charts/n.svg)',
  ]);
});

test('a metric that is equal for all designs has no chart on the page, and keeps its file', () => {
  const section = sectionOf(['/name'], [['a'], ['b']], [cpu], { ranking: { metric: cpu.pointer } });
  for (const point of section.points) point.metrics[cpu.pointer] = { value: 0.5, letters: '', text: '50%' };
  const record = recordOf(section, figuresOf(section));
  assert.deepEqual(record.charts, []);
  assert.deepEqual(figureFilesOf(section).map((f) => f.id), ['node_max']);
});

test('the Markdown of a schema is its whole record', () => {
  const reach = { single_shard: 1, scatter_gather: 0, distributed: 0 };
  const statement = { name: 'find', sql: "SELECT a || '```'\nFROM t" };
  const plan = {
    name: 'by id',
    reach,
    tables: [
      { name: 'kinds', role: 'reference', bytes: 1024 },
      { name: 't', role: 'distributed', family: 0, shard_key: 'id', bytes: 2 ** 30 },
    ],
    calls: [{ ...statement, share: 1, reach }],
    work: [{ kind: 'statement_change', subject: 'find', problem: 'lacks id', fix: 'add it', statements: [statement] }],
  };
  const tableOf = (/** @type {string[]} */ ...row) => ({ columns: row.map(() => ({ title: 'column' })), rows: [row] });
  const tables = { options: tableOf('today', '66.7k'), changes: tableOf('by id', '25%'), roles: tableOf('family 1', 't') };
  const today = { verdict: 'Do not shard yet', notes: ['CPU is at 60%.'] };
  const section = sectionOf([], [[]], [], {
    sharding: { plans: [plan], tables, caveat: '', search_rule: '', assumptions: ['Keys are even.'], today },
    not_modeled: [{ product: 'Citus', what: 'connections', when: 'many clients', errs: 'optimistic' }],
  });
  const lines = markdownOf(section, recordOf(section, []), []).split('\n');
  for (const line of [
    '**Do not shard yet**',
    '| today | 66.7k |',
    '- CPU is at 60%.',
    '| by id | 25% |',
    '| family 1 | t |',
    'The tables of a family are co-located. Every shard has a copy of a reference table.',
    '1. **find:** lacks id; add it',
    '   ````sql',
    '   FROM t',
    "| find | 100% | single-shard | ```` SELECT a \\|\\| '```' FROM t ```` |",
    '- Keys are even.',
    '| Citus | connections | many clients | optimistic |',
  ]) {
    assert.ok(lines.includes(line), `${line}\nis not in\n${lines.join('\n')}`);
  }
});

test('a plan is described once in a report of several results', () => {
  const withTable = (/** @type {string} */ name) =>
    sectionOf([], [[]], [], { sharding: { plans: [{ tables: [{ name }], work: [], calls: [] }] } });
  const sections = withoutRepeatedPlans([withTable('a'), withTable('b'), withTable('a')]);
  assert.deepEqual(sections.map((s) => Boolean(s.sharding)), [true, true, false]);
  assert.deepEqual(recordOf(sections[2], []).setup, [{ label: 'Plan', text: 'as in “Which?”' }]);
});

test('the record of a run with idle standbys has one imbalance', () => {
  const imbalance = (/** @type {string} */ of, /** @type {string} */ label) => ({
    ...cpu,
    pointer: `/metrics/hotspot/${of}/max_over_mean`,
    phrase: label,
    label,
  });
  const section = sectionOf([], [[]], [imbalance('serving_nodes', 'imbalance'), imbalance('node', 'with idle nodes')]);
  const { tables, isComplete } = recordOf(section, []);
  assert.deepEqual([tables[0].columns.map((c) => c.title), isComplete], [['imbalance'], false]);
});

test('fan-out and p99 by query are separate tables, with one value in a cell', () => {
  const compared = stored.filter((s) => s.decision?.queries && !s.decision.conditions && !s.sharding);
  assert.ok(compared.length > 0);
  for (const section of compared) {
    const { tables } = recordOf(section, figuresOf(section));
    const cellOf = (/** @type {string} */ caption) => tables.find((t) => t.caption === caption)?.rows[0][2];
    const cells = [cellOf('Fan-out by query'), cellOf('p99 by query')];
    assert.deepEqual(cells, section.decision?.queries?.rows[0][2].trim().split(/ +/), section.name);
  }
});
