// @ts-check
// Goal: for every kind of result, the page and the Markdown have the terminal's numbers and the file's marks, and users'
// names stay text. Method: small runs under the seed 1, so no test fails by chance, opened in Debian's Chromium.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { themes } from '../src/style.js';
import { badLabels } from './labels.js';
import { commandIn, freshFolder, launch, openPage, tidyUp } from './pages.js';

const folder = freshFolder('findings');
const shardsim = commandIn(folder);
const read = (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8');
const names = ['ring\\uniform\\', 'constructor', `a"b' <i>[0].c`];
const small = { name: 'small', duration: '3s', cluster: { nodes: 6, node: { cores: 1 } }, workload: { arrivals: { rate: '2k/s' } } };
/** @type {import('puppeteer-core').Browser} */
let browser;

before(async () => {
  writeFileSync(join(folder, 'small.json'), JSON.stringify(small));
  const designs = Object.fromEntries(names.map((name, i) => [name, { strategy: ['ring', 'jump', 'modulo'][i] }]));
  writeFileSync(join(folder, 'named.json'), JSON.stringify({ ...small, duration: undefined, designs }));
  browser = await launch();
});
after(() => tidyUp(browser, folder));

/** @param {import('puppeteer-core').Page} page @param {string} selector */
const textsOf = (page, selector) => page.$$eval(selector, (all) => all.map((e) => e.textContent.replaceAll('\u00a0', ' ')));

/** @param {string} out a result @param {number} [width] @returns {Promise<import('puppeteer-core').Page>} */
function pageOf(out, width) {
  shardsim('report', out, '--out', `${out}.html`);
  return openPage(browser, join(folder, `${out}.html`), width);
}

/** The values with a unit in a text. @param {string} text @returns {string[]} */
const valuesIn = (text) => text.match(/(?<![\w.])\d+(\.\d+)?(%|x|ms|us|k)(?!\w)/g) ?? [];

const selection = ['--design', 'by customer', '--design', 'by order ID', '--challenge', 'huge customers', '--challenge', 'join'];
const commands = {
  run: ['run', 'small.json', '--set', 'events=[{"at":"1s","add_nodes":1}]'],
  sweep: ['sweep', 'small.json', '--over', 'strategy=ring,jump', '--seeds', '2', '--rank-by', 'p99'],
  timeline: ['run', 'named.json', '--at', '1s: crash node 1 for 2s', '--at', '4s: rate=12x for 1s'],
  scorecard: ['run', 'orders', ...selection, '--set', 'huge_customers=35%', '--set', 'disk=2TB', '--seeds', '1'],
  placements: ['partition', '--keys', '10k', '--zipf', '1.2', '--salt', '8'],
  salts: ['partition', '--keys', '10k', '--zipf', '1.2', '--salt', '1,8,32', '--strategies', 'ring,jump'],
  capacity: ['capacity', 'small.json', '--slo', 'p99 < 20ms', '--seeds', '2'],
  sizing: ['capacity', 'small.json', '--slo', 'p99 < 20ms', '--fewest-nodes', '--seeds', '2'],
};

for (const [kind, command] of Object.entries(commands)) {
  test(`${kind}: each value of the record is stored or printed, and the page has those of the terminal’s verdict`, async () => {
    const out = ['run', 'placements', 'capacity', 'sizing'].includes(kind) ? `${kind}_result.json` : kind;
    const printed = String(shardsim(...command, '--out', out));
    const known = new Set(valuesIn(`${printed} ${read(out.endsWith('.json') ? out : `${out}/summary.json`)}`));
    const page = await pageOf(out);
    const shown = valuesIn((await textsOf(page, '.answer, .findings td, .findings dd, .scorecard .value')).join(' '));
    assert.ok(shown.length > 0);
    assert.deepEqual(shown.filter((value) => !known.has(value)), []);
    shardsim('report', out, '--format', 'markdown', '--out', `${kind}.md`);
    const isScreenOnly = kind === 'scorecard' || kind === 'capacity' || kind === 'sizing'; // these have further tables
    const wanted = valuesIn(isScreenOnly ? (/^(Recommended|Max throughput|Fewest).*/m.exec(printed)?.[0] ?? '') : printed.slice(printed.indexOf('\n\n')));
    const [onPage, inMarkdown] = [(await textsOf(page, '.record *')).join(' '), read(`${kind}.md`)].map(valuesIn);
    assert.deepEqual(wanted.filter((value) => !onPage.includes(value) || !inMarkdown.includes(value)), []);
  });
}

test('a scorecard has the stored marks, the given values and the notes on its cells', async () => {
  const { scorecards, setup, findings } = JSON.parse(read('scorecard/summary.json'));
  const stored = [0, 1].flatMap((c) => scorecards[0].designs.map((/** @type {any} */ d) => d.cells[c].mark));
  assert.deepEqual(stored, ['tight', 'holds', 'holds', 'holds']);
  const page = await pageOf('scorecard');
  assert.deepEqual(await page.$$eval('.scorecard td button', (all) => all.map((e) => e.className)), stored);
  assert.deepEqual((await textsOf(page, '.scorecard .value')).map((text) => text[0]), ['!', '✓', '✓', '✓']);
  assert.equal(setup.given, 'disk=2TB');
  assert.ok((await textsOf(page, '.setup dd')).includes(setup.given));
  assert.deepEqual(await textsOf(page, '.findings p'), findings.map((/** @type {{ text: string }} */ f) => f.text));
  shardsim('report', 'scorecard', '--format', 'latex');
  for (const file of ['report.tex', 'scorecard.md', 'orders_scorecard.svg']) assert.equal(read(file).match(/[ >]![ <]/g)?.length, file === 'report.tex' ? 2 : 1, file);
});

test('a scorecard of an earlier release gets the same marks', async () => {
  writeFileSync(join(folder, 'scorecard/summary.json'), read('scorecard/summary.json').replaceAll(/"mark": ?"\w+",/g, ''));
  const page = await pageOf('scorecard');
  assert.deepEqual(await page.$$eval('.scorecard td button', (all) => all.map((e) => e.className)), ['tight', 'holds', 'holds', 'holds']);
});

for (const width of [1280, 380]) {
  test(`at ${width} pixels, a timeline is one picture below its table, with the designs’ names as text`, async () => {
    const page = await pageOf('timeline', width);
    assert.deepEqual(await textsOf(page, '.findings td'), JSON.parse(read('timeline/summary.json')).findings[0].table.rows.flat());
    const texts = await textsOf(page, '.findings + .figures text');
    for (const text of [...names, 'crash node 1', 'rate=12x', 'unbounded', 'errors (1/s)', 'demand (%)']) assert.ok(texts.includes(text), text);
    assert.equal(await page.$('main i, .failure'), null);
    assert.deepEqual(await page.evaluate(badLabels), []);
  });
}

test('the tooltip of an unbounded p99 has no number, and the picture is exported', async () => {
  const page = await pageOf('timeline');
  const intervals = await page.$$eval('.record figure .mark-rect path', (all) => all.map((e) => Reflect.get(e, '__data__').tooltip).filter(Boolean));
  assert.ok(intervals.includes(`from 4 s\n${names.map((name) => `${name}: unbounded`).join('\n')}`), intervals.join('|'));
  shardsim('report', 'timeline', '--figures', 'figures');
  assert.ok(readdirSync(join(folder, 'figures')).includes('small_timeline.svg'));
  assert.ok(read('figures/small_timeline.svg').includes('>unbounded<'));
});

test('skipped stretches are shaded where the result says', async () => {
  shardsim('run', 'small.json', '--at', '10s: crash node 1', '--set', 'duration=1h', '--out', 'long.json');
  const { from_s, to_s } = JSON.parse(read('long.json')).metrics.recovery.skipped;
  const page = await pageOf('long.json');
  const spans = await page.$$eval('[class*=skipped_p99] path', (all) => all.map((e) => Reflect.get(e, '__data__').datum));
  assert.deepEqual(spans.map((s) => [s.start, s.until]), from_s.map((/** @type {number} */ s, /** @type {number} */ i) => [s / 60, to_s[i] / 60]));
});

test('a chart that cannot be drawn says so, and the others appear', async () => {
  shardsim('report', 'long.json', '--data', 'data.json');
  const data = JSON.parse(read('data.json'));
  data.sections[0].points[0].skipped = { from_s: 'damaged' };
  writeFileSync(join(folder, 'damaged.json'), JSON.stringify(data));
  shardsim('report', 'damaged.json', '--out', 'damaged.html', '--figures', 'damaged');
  const page = await browser.newPage();
  await page.goto(`file://${folder}/damaged.html`);
  await page.waitForSelector('body[data-drawn=yes]');
  assert.equal((await textsOf(page, '#small_timeline .failure')).length, 1);
  assert.ok(await page.$('#small_nodes svg'));
  assert.deepEqual(readdirSync(join(folder, 'damaged')).filter((file) => /timeline|nodes/.test(file)), ['small_nodes.svg']);
});

test('a page in dark colors prints in light ones', async () => {
  const page = await pageOf('timeline');
  await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: 'dark' }]);
  const isDrawnIn = (/** @type {string} */ ink) => document.querySelector(`.record figure text[fill="${ink}"]`) !== null;
  await page.waitForFunction(isDrawnIn, {}, themes.dark.ink);
  // This listener runs last, and just before the page is laid out for the printer.
  await page.evaluate((ink) => addEventListener('beforeprint', () => (document.body.dataset.dark = String(document.querySelectorAll(`[fill="${ink}"]`).length))), themes.dark.ink);
  await page.pdf();
  assert.equal(await page.evaluate(() => document.body.dataset.dark), '0');
  await page.waitForFunction(isDrawnIn, {}, themes.dark.ink);
});
