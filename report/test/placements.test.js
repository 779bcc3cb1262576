// Goal: the pictures of `partition` have the figures of its result, in the order in which one tells
// the story, and their texts can be read on a desk and on a phone. Method: a real result, opened in
// Debian's Chromium. SHARDSIM names the command.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { badLabels } from './labels.js';
import { commandIn, freshFolder, launch, openPage, tidyUp } from './pages.js';

const folder = freshFolder('placements');
const shardsim = commandIn(folder);
const result = () => JSON.parse(readFileSync(join(folder, 'x.json'), 'utf8'));
let browser;
const open = (file, width) => openPage(browser, join(folder, file), width);

/** What the drawings of a figure say when the mouse is over a bar or a way. */
const told = (page, id) =>
  page.$$eval(`#partition_${id} svg title`, (all) => all.map((t) => t.textContent));

before(async () => {
  shardsim(
    'partition',
    '--strategies',
    'modulo,ring',
    '--keys',
    '100k',
    '--nodes',
    '6',
    '--salt',
    '8',
    '-o',
    'x.json',
  );
  shardsim('report', 'x.json', '-o', 'x.html');
  browser = await launch();
});

after(() => tidyUp(browser, folder));

test('keys, load and salted load of each node come first, and then what moves', async () => {
  const page = await open('x.html');
  const ids = await page.$$eval('figure', (all) => all.map((f) => f.id));
  assert.deepEqual(
    ids,
    ['keys_and_load', 'joins', 'leaves'].map((id) => `partition_${id}`),
  );

  const { strategies } = result().metrics;
  const percent = (share) => `${Number((100 * share).toPrecision(3))}%`;
  const expected = strategies.flatMap((s) =>
    [s.keys, s.load, s.salted_load].flatMap(({ shares }) => shares.map(percent)),
  );
  const shown = (await told(page, 'keys_and_load')).map((text) => /: ([\d.]+%)/.exec(text)[1]);
  assert.deepEqual(shown, expected);

  const moved = (await told(page, 'joins')).filter((text) => text.includes('moves from'));
  assert.equal(moved.length, strategies[0].add.moves.length + strategies[1].add.moves.length);
  assert.equal(strategies[1].add.moves.length, 6); // a ring moves keys to the new node alone
});

test('a page of `partition` begins with a question, as all others do', async () => {
  const page = await open('x.html');
  assert.match(await page.$eval('h1', (e) => e.textContent), /^How are keys and load spread .*\?$/);
});

test('no text is cut or lies on another one, wide or narrow', async () => {
  for (const width of [1280, 390]) {
    const page = await open('x.html', width);
    assert.deepEqual(await page.evaluate(badLabels), [], `${width} px`);
  }
});

test('the same drawings are files, and a small ring is drawn itself', () => {
  shardsim(
    'partition',
    '--strategies',
    'ring:virtual_nodes=4',
    '--keys',
    '1k',
    '--nodes',
    '5',
    '-o',
    'small.json',
  );
  shardsim('report', 'small.json', '--figures', 'figures', '--narrow');
  const files = readdirSync(join(folder, 'figures')).sort();
  assert.deepEqual(
    files,
    ['joins', 'keys_and_load', 'leaves', 'ring'].map((id) => `partition_${id}.svg`),
  );
  for (const file of files) {
    const svg = readFileSync(join(folder, 'figures', file), 'utf8');
    assert.match(svg, /^<svg [^>]*width="336"/);
    assert.ok(!/NaN|undefined|Infinity/.test(svg), file);
  }
});

test('twelve keys stand around the ring, each with its nodes before and after', async () => {
  const options = '--keys 12 --nodes 4 --strategies modulo,ring:virtual_nodes=3 -o few.json';
  shardsim('partition', ...options.split(' '));
  shardsim('report', 'few.json', '-o', 'few.html');
  const { strategies } = JSON.parse(readFileSync(join(folder, 'few.json'), 'utf8')).metrics;
  const expected = strategies
    .flatMap((s) => s.each_key)
    .map(({ name, nodes: [was], add: [is] }) => `${name}: ${was}${is === was ? '' : ` → ${is}`}`);
  assert.equal(expected.length, 24);
  for (const width of [1280, 390]) {
    const page = await open('few.html', width);
    const texts = (id, selector) =>
      page.$$eval(`#partition_${id} ${selector}`, (all) => all.map((t) => t.textContent));
    assert.equal(await page.$eval('figure', (f) => f.id), 'partition_each_key');
    const shown = (await texts('each_key', 'text')).filter((text) => text.startsWith('key '));
    assert.deepEqual(shown.sort(), expected.sort());
    assert.deepEqual(await page.evaluate(badLabels), [], `${width} px`);
    // Node 3 leaves, though others lose all their keys too.
    assert.deepEqual(await texts('leaves', 'text[font-weight="700"]'), ['3']);
  }
});

test('a result without what the drawings need shows the rest, and says what is missing', async () => {
  const old = result();
  delete old.metrics.hot_key_count;
  for (const strategy of old.metrics.strategies) {
    delete strategy.load.hot_shares;
    delete strategy.salted_load.hot_shares;
    delete strategy.add.moves;
    delete strategy.remove.moves;
  }
  writeFileSync(join(folder, 'old.json'), JSON.stringify(old));
  shardsim('report', 'old.json', '-o', 'old.html');
  const page = await open('old.html');
  assert.equal((await told(page, 'keys_and_load')).length, 36);
  assert.match(await page.$eval('#partition_keys_and_load', (f) => f.textContent), /run it again/);
});

test('the laboratory below the results begins with what these are of', async () => {
  const strategies = 'ring:virtual_nodes=16,ring:virtual_nodes=256:tokens=random_equal_partitions';
  const options = '--keys 20000 --nodes 6 --zipf 1.2 --salt 4 --replicas 2 -o with.json'.split(' ');
  shardsim('partition', '--strategies', strategies, ...options);
  shardsim('report', 'with.json', '-o', 'with.html');
  const page = await open('with.html');
  const result = JSON.parse(readFileSync(join(folder, 'with.json'), 'utf8')).metrics.strategies;
  const shown = result.flatMap((s) =>
    [s.keys, s.load, s.salted_load].map(({ max_over_mean }) => `${max_over_mean.toFixed(2)}×`),
  );
  // Below what moves: keys, load and salted load, each on the left and on the right.
  const expected = [0, 3, 1, 4, 2, 5].map((i) => shown[i]);
  await page.waitForFunction(
    (texts) => {
      const all = [...document.querySelectorAll('.compared strong')].map((e) => e.textContent);
      return all.slice(2, 8).join() === texts;
    },
    {},
    expected.join(),
  );
  const sliders = await page.$$eval('.laboratory .slider:not([hidden]) input[type=text]', (all) =>
    all.map((field) => field.value),
  );
  assert.deepEqual(sliders, ['6', '1.2', '4', '2', '20000', '16', '256']);
  const command = await page.$eval('.laboratory pre', (e) => e.textContent);
  assert.ok(command.includes(`--strategies ${strategies} --keys 20000 --zipf 1.2 --nodes 6`), command);
});
