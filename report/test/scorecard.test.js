// @ts-check
// Goal: a report opens with the stored scorecard, each cell leads to its timeline by keyboard, and users'
// names stay text. Method: three small designs under the seed 1, with markup in names, in Debian's Chromium.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import axe from 'axe-core';
import { measurementTables, scorecardFigures } from '../src/scorecard.js';
import { badLabels } from './labels.js';
import { commandIn, freshFolder, launch, openPage, tidyUp } from './pages.js';

const [design, challenge] = ['<img src=x> a|b', '<i>join'];
const folder = freshFolder('scorecard');
const shardsim = commandIn(folder);
const read = (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8');
/** @type {import('puppeteer-core').Browser} */
let browser;
/** @type {import('../src/types.js').Scorecard} */
let card;

before(async () => {
  const config = readFileSync('../../tests/tools/report/challenges.json', 'utf8');
  writeFileSync(join(folder, 'small.json'), config.replace('"modulo":', `"${design}":`).replace('"join"', `"${challenge}"`));
  shardsim('run', 'small.json', '--out', 'results', '--quiet');
  [card] = JSON.parse(read('results/summary.json')).scorecards;
  shardsim('report', 'results', '--data', 'data.json');
  shardsim('report', 'data.json');
  browser = await launch();
});
after(() => tidyUp(browser, folder));

for (const width of [1280, 380]) {
  test(`the keyboard leads from a cell to its timeline and back at ${width} pixels`, async () => {
    const page = await openPage(browser, join(folder, 'report.html'), width);
    const texts = (/** @type {string} */ selector) =>
      page.$$eval(selector, (/** @type {Element[]} */ all) => all.map((e) => e.textContent?.replaceAll('\u00a0', ' ')));
    const press = async (/** @type {string[]} */ ...keys) => {
      for (const key of keys) await page.keyboard.press(key);
    };
    assert.deepEqual(await texts('.verdict'), [card.verdict[0]]);
    const signs = [['✗ ', '✓ ', '✓ '], ['', '✗ ', '✓ ']];
    assert.deepEqual(await texts('.scorecard .value'), signs.flatMap((row, c) => row.map((sign, d) => sign + card.designs[d].cells[c].text)));
    assert.ok(await page.$eval('.scorecard .table', (/** @type {Element} */ e) => e.scrollWidth <= e.clientWidth));

    await press('Tab', 'ArrowDown', 'ArrowRight', 'Enter');
    await page.waitForSelector('.run:focus svg[role=img]');
    assert.deepEqual(await texts('.run h3'), [`${design}: ${challenge}`]);
    assert.ok((await texts('.outcome'))[0].startsWith(`Fails: ${card.designs[1].cells[1].reason}`));
    // The challenge starts at 0.2 s, and its window lasts from 0.5 to 1 s.
    const [shade, start] = await page.evaluate(() =>
      ['[class*=window_0] path', '.role-mark.mark-rule line'].map((part) => document.querySelector(`.run ${part}`)?.getBoundingClientRect().toJSON()),
    );
    assert.ok(Math.abs(shade.left - start.left - 0.6 * shade.width) < 1.5);
    assert.deepEqual(await page.evaluate(badLabels), []);
    assert.equal(await page.$('main img, main i'), null);
    await page.evaluate(axe.source);
    assert.deepEqual(await page.evaluate('axe.run(".scorecard").then((r) => r.violations.map((v) => v.id))'), []);

    await press('Escape', 'ArrowLeft', 'Space');
    assert.match((await texts('.outcome'))[0], /^Not run/);
    assert.equal(await page.$('.run svg'), null);
  });
}

test('Markdown and the figures have every cell', () => {
  shardsim('report', 'results', '--format', 'markdown');
  const [, fails, holds] = card.designs.map(({ cells }) => cells[1]);
  assert.ok(read('report.md').includes('| challenge | impatient | \\<img src=x> a\\|b | ring, vnodes (recommended) |'));
  assert.ok(read('report.md').includes(`| \\<i>join | - | ✗ ${fails.text} | ✓ ${holds.text} |`));
  assert.ok(read('report.md').includes(fails.reason));
  const signs = (/** @type {string} */ file) => read(file).match(/(?<=class=")(holds|fails)/g);
  assert.deepEqual(signs('small_scorecard.svg'), ['fails', 'holds', 'holds', 'fails', 'holds']);
  assert.doesNotMatch(read('small_scorecard.svg'), /<img|<i>/);
  shardsim('report', 'results', '--figures', 'paper', '--paper');
  assert.deepEqual(readdirSync(join(folder, 'paper')), ['small_scorecard.svg']);
  assert.deepEqual(signs('paper/small_scorecard.svg'), ['fails', 'fails']);
});

test('a sweep opens with each design’s worst utilization, its failures and the headroom', async () => {
  shardsim('run', 'small.json', '--over', 'rate=2k/s,500/s,1k/s', '--set', 'headroom=30%', '--out', 'rate', '--quiet');
  shardsim('report', 'rate', '--figures', 'swept', '--out', 'rate.html');
  const svg = read('swept/small_utilization_by_rate.svg');
  const markers = [...svg.matchAll(/d="M([\d.]+) ([\d.]+)[^>]*><title>ring, vnodes, (.*?): ([\d.]+)%/g)];
  assert.deepEqual(markers.map((m) => m[3]), ['500/s', '1k/s', '2k/s']);
  const [x, y, percent] = [1, 2, 4].map((group) => markers.map((m) => Number(m[group])));
  assert.ok(Math.abs((x[2] - x[1]) / (x[1] - x[0]) - 2) < 0.01, 'the axis is linear in the rate');
  const { headroom } = JSON.parse(read('rate/summary.json')).scorecards[0].designs[2];
  assert.ok(Math.abs(percent[2] - 100 * (1 - headroom)) < 0.06);
  const threshold = Number(/([\d.]+)" class="threshold"/.exec(svg)?.[1]);
  // A triangle's path starts at its tip, 2% above its value.
  assert.ok(Math.abs(percent[0] + 2 + ((threshold - y[0]) * (percent[2] - percent[0])) / (y[2] - y[0]) - 70) < 1);
  assert.equal(svg.match(/: fails in /g)?.length, 6);
  assert.doesNotMatch(svg, /<img|<i>|NaN/);

  const page = await openPage(browser, join(folder, 'rate.html'), 380);
  assert.ok(await page.$('.figures:has(.threshold) ~ .scorecard'));
  assert.deepEqual(await page.evaluate(badLabels), []);
  shardsim('report', 'rate', '--format', 'markdown', '--paper');
  assert.equal(read('report.md').match(/^!\[/gm)?.length, 4);
  assert.match(read('small_utilization_by_rate.svg'), /width="3.3in"/);
});

test('a second swept setting gives panels, and too many for a paper leave its scorecards', () => {
  const data = JSON.parse(read('data.json'));
  data.sections[0].scorecards = [...'abcdefghi'].flatMap((mix) =>
    [8, 9].map((nodes) => ({ ...card, title: `${mix} ${nodes}`, conditions: { '/mix': mix, '/nodes': nodes } })),
  );
  writeFileSync(join(folder, 'grid.json'), JSON.stringify(data));
  shardsim('report', 'grid.json', '--format', 'markdown');
  assert.match(read('small_utilization_by_nodes.svg'), /<title>mix b, ring, vnodes, 9: /);
  shardsim('report', 'grid.json', '--figures', 'many', '--paper');
  assert.equal(readdirSync(join(folder, 'many')).length, 18);
});

test('the table and the CSV rows end with the strengths and limits', () => {
  const [section] = JSON.parse(read('data.json')).sections;
  const [own] = section.scorecards;
  assert.doesNotMatch(measurementTables(own)[0].rows.join(), /growth|breaking/);
  own.designs[2].growth_limit = 5.19;
  own.strengths = { [challenge]: { set: 'peak=3' } };
  own.breaking_point = { design, strengths: [{ set: 'peak=2' }], cores: 4, lower_bound: false };
  assert.deepEqual(measurementTables(own)[0].rows.slice(-2), [['growth limit', '-', '-', '5.2x'], ['breaking point', '-', 'peak=2, or cores=4', '-']]);
  assert.deepEqual(Object.entries(scorecardFigures(section)[0].rows?.[5] ?? {}).slice(8, 13), [
    ['errors_before', 0],
    ['strength', 'peak=3'],
    ['growth_limit', 5.19],
    ['breaking_point', ''],
    ['design.requests.latency_us.p99', own.designs[2].measurements[0].value],
  ]);
});
