// Goal: the atlas of the ready configs opens in a browser, leads to every question, and its sliders
// show the point at which they stand. Method: as page.test.js; SHARDSIM names the command.
import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { after, before, test } from 'node:test';
import axe from 'axe-core';
import { badLabels } from './labels.js';
import { commandIn, freshFolder, launch, openPage, tidyUp } from './pages.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
const folder = freshFolder('atlas');
let browser;
const open = (file, width) => openPage(browser, join(folder, file), width);

before(async () => {
  commandIn(root)('report', '--atlas', '--out', folder);
  browser = await launch();
});

after(() => tidyUp(browser, folder));

test('the first page leads to every question, and each has an answer, its command, and a figure or table with labels in their place', async () => {
  const first = await open('index.html');
  const links = await first.$$eval('.contents a', (all) => all.map((a) => a.getAttribute('href')));
  assert.ok(links.length > 50, `only ${links.length} questions`);
  const files = [...new Set(links.map((link) => link.split('#')[0]))];
  for (const file of files) {
    assert.ok(existsSync(join(folder, file)), file);
    // This one has figures of nearly every kind, so it stands for all on a phone.
    const page = await open(file, file === 'kv_store.html' ? 390 : 1280);
    for (const link of links.filter((l) => l.startsWith(`${file}#`))) {
      const parts = await page.evaluate(
        (id) => {
          const section = document.getElementById(id);
          return ['.answer', 'figure svg, .table', 'pre code'].map((part) =>
            Boolean(section?.querySelector(part)),
          );
        },
        decodeURIComponent(link.split('#')[1]),
      );
      assert.deepEqual(parts, [true, true, true], link);
    }
    assert.deepEqual(await page.evaluate(badLabels), [], file);
    const answers = await page.$$eval('.answer', (all) => all.map((a) => a.textContent));
    const unexplained = await page.$$eval('section', (all) =>
      all
        .filter((s) => [...s.querySelectorAll('td.number')].some((cell) => / [a-z]+$/.test(cell.textContent.replace(/ [KMGT]i?B$/, ''))))
        .filter((s) => !/share a letter/.test(s.textContent))
        .map((s) => s.id),
    );
    assert.deepEqual(unexplained, [], `${file} has letters that nothing explains`);
    assert.ok(!answers.some((answer) => / ±|± /.test(answer)), `${file} breaks lines within intervals`);
    await page.close();
  }
});

test('the first page begins with the pictures of placements, and finds questions by their words', async () => {
  const page = await open('index.html');
  const figures = await page.$$eval('figure', (all) =>
    all
      .slice(0, 2)
      .map((f) => [f.id, f.querySelector('svg').getBoundingClientRect().top < innerHeight]),
  );
  assert.deepEqual(figures, [
    ['keys_on_nodes_keys_and_load', true],
    ['keys_on_nodes_joins', true],
  ]);
  assert.deepEqual(await page.evaluate(badLabels), []);
  const chapters = await page.$$eval('.chapter', (all) => all.map((c) => [c.querySelector('h2').textContent, Boolean(c.querySelector('figure svg'))]));
  assert.deepEqual(
    chapters.filter(([, pictured]) => !pictured),
    [],
  );
  await page.type('input[type=search]', 'salting hot keys');
  const found = await page.$$eval('.found a', (all) => all.map((a) => a.getAttribute('href')));
  assert.ok(found.includes('lab.html#lab_hot_keys'), found.join(' '));
  assert.ok(found.length < 30);
  assert.equal(await page.$eval('.first', (e) => e.hidden), true);
  await page.type('input[type=search]', ' xyzzy');
  assert.equal(
    await page.$eval('[role=status]', (e) => e.textContent),
    'No question matches all these words.',
  );
});

test('a slider shows the point that it stands at', async () => {
  const { sections } = JSON.parse(
    readFileSync(join(root, 'results/reference/lab/partition_lab.json'), 'utf8'),
  );
  const page = await open('lab.html', 390);
  const said = () => page.$eval('#partition_lab figcaption p', (p) => p.textContent);
  const before = await said();
  const chosen = await page.$$eval('#partition_lab input', (inputs) =>
    inputs.map((input) => {
      input.value = input.max;
      input.dispatchEvent(new Event('input'));
      return Number(input.ariaValueText);
    }),
  );
  const point = sections[0].points.find((p) =>
    Object.values(p.values).every((value, i) => value === chosen[i]),
  );
  await page.waitForFunction(
    (text) => document.querySelector('#partition_lab figcaption p').textContent !== text,
    {},
    before,
  );
  const hottest = Number(point.nodes.loads[0].toPrecision(3));
  assert.ok((await said()).startsWith(`Load imbalance: ${hottest}x max/mean`));
});

test('axe-core finds no serious fault', async () => {
  // The first has a search, the second sliders, the third the laboratory. page.test.js asks about figures.
  for (const file of ['index.html', 'lab.html', 'laboratory.html']) {
    const page = await open(file);
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate(() => window.axe.run());
    const serious = violations.filter((v) => ['serious', 'critical'].includes(v.impact));
    assert.deepEqual(
      serious.map((v) => `${v.id}: ${v.nodes[0].html}`),
      [],
    );
    await page.close();
  }
});
