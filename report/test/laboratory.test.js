// Goal: the laboratory of the page says what `shardsim partition` says, and bears what people do to it.
// Method: the module runs in node, beside the command, for several placements, sizes and lists of keys;
// then the page opens in Debian's Chromium. SHARDSIM names the command.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { startModule } from '../src/laboratory_module.js';
import { freshFolder, launch, tidyUp } from './pages.js';

const folder = freshFolder('laboratory');
const shardsim = (args, input) =>
  execFileSync(process.env.SHARDSIM, args, { cwd: folder, encoding: 'utf8', input, maxBuffer: 1e9 });
let module;
let browser;

before(async () => {
  shardsim(['report', '--laboratory', '-o', 'page.html']);
  const page = readFileSync(join(folder, 'page.html'), 'utf8');
  const { packed } = JSON.parse(page.match(/<script type="application\/json" id="laboratory">(.*?)<\/script>/s)[1]);
  module = startModule(await WebAssembly.compile(gunzipSync(Buffer.from(packed, 'base64'))));
  browser = await launch();
});

after(() => tidyUp(browser, folder));

/**
 * The figures of a result. Left out are times, the memory of tables, whose addresses are shorter in the
 * module, and `chance`, which the page does not show.
 */
function figures(text) {
  const skip = (name, value) => (['run', 'memory_bytes', 'chance'].includes(name) ? undefined : value);
  return JSON.parse(text, skip);
}

/** The same settings for the command. */
const options = (settings) =>
  Object.entries(settings).flatMap(([name, value]) => [
    `--${name.replaceAll('_', '-')}`,
    Array.isArray(value)
      ? value.map((s) => (s.strategy ? `${s.strategy}:virtual_nodes=${s.virtual_nodes}` : s)).join()
      : String(value),
  ]);

function same(settings, keys = '') {
  module.takeKeys(new TextEncoder().encode(keys));
  const printed = shardsim(['partition', '--json', '--names', '--quiet', ...options(settings)], keys);
  assert.deepEqual(figures(module.run(settings)), figures(printed));
}

test('all placements give the figures of the command', () => {
  same({ strategies: module.strategies().map((s) => s.name), keys: 20000, nodes: 7, salt: 8 });
});

test('the module agrees for one node and many, few keys and many, copies and salts', () => {
  const ring = { strategy: 'ring', virtual_nodes: 4 };
  same({ strategies: ['modulo', ring], keys: 1, nodes: 1, add: 1, remove: 0 });
  same({ strategies: ['modulo', ring, 'jump'], keys: 300000, nodes: 100, zipf: 1.3, replicas: 3, add: 3 });
  same({ strategies: [ring], keys: 5000, nodes: 5, zipf: 0, remove: 2 });
});

test('people’s own keys are read alike, with weights and without', () => {
  const settings = { strategies: ['modulo', 'ring', 'range', 'ketama'], key_file: '-', nodes: 4, salt: 4 };
  same(settings, 'alice\nbob\nalice\n  Zoë \r\n"quoted"\n\n日本\n');
  same(settings, 'key,requests\nalice,12.5\nbob,1e3\ncarol,0\n');
  assert.match(module.howRead(), /^key "key", weight "requests", /);
  same(settings, 'alice,-5\nbob,2\n');
  assert.match(module.howRead(), /^one key per line, 2 lines, 2 keys; the lines have 2 columns/);
});

test('input that is no list of keys is refused at its line, without the command’s options', () => {
  for (const [text, line] of [
    ['alice,900\nbob,50\ncarol\ndave\nerin\n', 3],
    ['alice\t900\nbob\t50\ncarol\ndave\t3\nerin\t2\n', 3],
    ['The cluster was slow on Monday.\nNobody knew why.\nPlease look.\n', 1],
  ]) {
    module.takeKeys(new TextEncoder().encode(text));
    assert.throws(
      () => module.run({ key_file: '-' }),
      ({ message }) => message.includes(`line ${line}`) && !message.includes('--'),
    );
  }
});

test('a setting that can’t be is refused in the words of the command', () => {
  assert.throws(() => module.run({ nodes: 2, replicas: 3 }), /3 replicas on distinct nodes need as many nodes/);
});

async function open({ width = 1280, without = false } = {}) {
  const page = await browser.newPage();
  page.errors = [];
  page.on('pageerror', (e) => page.errors.push(e.message));
  page.on('console', (m) => m.type() === 'error' && page.errors.push(m.text()));
  if (without) await page.evaluateOnNewDocument(() => delete globalThis.WebAssembly);
  await page.setViewport({ width, height: 900 });
  await page.goto(`file://${folder}/page.html#laboratory_section`);
  await page.waitForSelector('body[data-drawn=yes]');
  return page;
}
const textOf = (page, selector) => page.$eval(selector, (e) => e.textContent);
const type = (page, label, text) =>
  page.$eval(
    `input[type=text][aria-label^="${label}"]`,
    (field, value) => {
      field.value = value;
      field.dispatchEvent(new Event('change'));
    },
    text,
  );

test('the page shows what moves when a node is added, and keeps working after nonsense', async () => {
  const page = await open({ width: 390 });
  await page.evaluate(() => [...document.querySelectorAll('button')].find((b) => b.textContent === 'Add a node').click());
  await page.waitForFunction(() => document.querySelector('.compared').textContent.includes('From 10 to 11 nodes'));
  await type(page, 'Nodes', 'many');
  assert.match(await textOf(page, '.status'), /“many” is not a whole number/);
  await type(page, 'Nodes', '3');
  await page.waitForFunction(() => document.querySelector('.compared').textContent.includes('to 3 nodes'));
  const wide = await page.evaluate(() => document.documentElement.scrollWidth - innerWidth);
  assert.ok(wide <= 0, `the page is ${wide} pixels wider than the phone`);
  assert.deepEqual(page.errors, []);
});

test('of hundreds of nodes, rings right below the buttons show what moves', async () => {
  const page = await open({ width: 390 });
  await type(page, 'Nodes', '300');
  await page.waitForFunction(() => document.querySelector('.compared').textContent.includes('From 299 to 300 nodes'));
  const rings = await page.$$eval('.compared > div:not(.key) > svg', (all) =>
    all.slice(0, 2).map((svg) => ({
      below: svg.getBoundingClientRect().bottom - document.querySelector('.steps').getBoundingClientRect().top,
      marks: [...svg.querySelectorAll('path')].map((path) => path.getAttribute('d').split('M').length - 1),
    })),
  );
  // The whole ring, what moves for nothing, and what moves to the new node.
  const [modulo, ring] = rings.map((r) => r.marks);
  assert.equal(modulo[1], 256);
  assert.equal(ring[1], 0);
  assert.ok(ring[2] > 0 && ring[2] < 128, `${ring}`);
  assert.ok(rings.every((r) => r.below < 700));
  assert.deepEqual(page.errors, []);
});

test('refused keys get no charts of earlier keys, and a file’s keys are their bytes', async () => {
  const page = await open();
  const choose = (bytes) =>
    page.evaluate((all) => {
      const files = new DataTransfer();
      files.items.add(new File([new Uint8Array(all)], 'keys.txt'));
      const input = document.querySelector('.own input[type=file]');
      input.files = files.files;
      input.dispatchEvent(new Event('change'));
    }, [...Buffer.from(bytes, 'latin1')]);
  const chartsHeight = () => page.$eval('.compared', (e) => e.clientHeight);
  await choose('alice,900\nbob,50\ncarol\n');
  await page.waitForFunction(() => document.querySelector('.status').textContent.includes('line 3'));
  assert.equal(await chartsHeight(), 0);
  await choose('M\xfcller\nM\xf6ller\n');
  await page.waitForFunction(() => document.querySelector('.status').textContent.startsWith('2 distinct keys'));
  assert.ok((await chartsHeight()) > 0);
  assert.deepEqual(page.errors, []);
});

test('a million pasted keys are counted', async () => {
  const page = await open();
  await page.evaluate(() => {
    const keys = new DataTransfer();
    keys.setData('text', Array.from({ length: 1e6 }, (_, i) => `user:${i}`).join('\n'));
    document.querySelector('.own').open = true;
    const pasted = new ClipboardEvent('paste', { clipboardData: keys, cancelable: true });
    document.querySelector('textarea').dispatchEvent(pasted);
  });
  await page.waitForFunction(() => document.querySelector('.status').textContent.startsWith('1,000,000 distinct keys'));
  assert.match(await textOf(page, '.status'), /\(one key per line, 1,000,000 lines\)/);
  assert.match(await textOf(page, '.own'), /All 11.9 MB are counted; the box shows the beginning/);
  assert.deepEqual(page.errors, []);
});

test('a browser without WebAssembly says so, and shows the first picture', async () => {
  const page = await open({ without: true });
  assert.match(await textOf(page, '.status'), /no WebAssembly/);
  assert.match(await textOf(page, '.compared'), /From 9 to 10 nodes/);
  assert.deepEqual(page.errors, []);
});
