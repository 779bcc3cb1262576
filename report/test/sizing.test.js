// @ts-check
// Goal: the report of a sizing shows the recommended cluster, and not only the minimum.
// Method: three small designs under the seed 1. One holds at no size, and 90% headroom takes the others beyond their minimum.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { commandIn, freshFolder } from './pages.js';

const folder = freshFolder('sizing');
const shardsim = commandIn(folder);
const read = (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8');
/** @type {any[]} */
let designs;

before(() => {
  const options = ['--fewest-nodes', '--challenge', 'normal', '--set', 'headroom=90%', '--json', '--out', 'sized.json'];
  designs = JSON.parse(shardsim('capacity', resolve('../../tests/tools/report/challenges.json'), ...options)).strategies;
});
after(() => rmSync(folder, { recursive: true }));

/** The names of the figures, after each `sized` is replaced. @param {string} name @param {(sized: any) => any} change */
function figuresAfter(name, change) {
  writeFileSync(join(folder, `${name}.json`), JSON.stringify(JSON.parse(read('sized.json'), (key, value) => (key === 'sized' ? change(value) : value))));
  shardsim('report', `${name}.json`, '--figures', name);
  return readdirSync(join(folder, name));
}

test('the record has the recommended cluster beside its minimum', () => {
  shardsim('report', 'sized.json', '--format', 'markdown');
  const { name, sized, nodes } = designs.find((d) => d.sized.recommended);
  assert.ok(sized.nodes > nodes.value);
  assert.match(read('report.md'), /^\*\*Recommended for /m);
  assert.ok(read('report.md').includes(`| ${name} (recommended) | ${sized.nodes} | ${sized.cores} | ${nodes.value} | CPU`));
  assert.match(read('small_machines.svg'), new RegExp(`>${sized.nodes} nodes<.*>no size found<`, 's'));
  shardsim('report', 'sized.json', '--figures', 'paper', '--paper');
  assert.match(read('paper/small_machines.svg'), /nodes with headroom/);
});

test('an estimate is called one, and has no minimum', () => {
  shardsim('capacity', resolve('../../tests/tools/report/challenges.json'), '--fewest-nodes', '--quick', '--challenge', 'normal', '--out', 'quick.json');
  shardsim('report', 'quick.json', '--format', 'markdown');
  assert.match(read('report.md'), /Nodes: estimated/);
  assert.doesNotMatch(read('report.md'), /\| no headroom/);
});

test('the figure counts caches and routers, and an older result keeps the other figures', () => {
  const all = figuresAfter('more', (sized) => (sized.nodes ? { ...sized, caches: 3, routers: 1 } : sized));
  assert.match(read('more/small_machines.svg'), /nodes \+ 3 caches \+ 1 router</);
  assert.deepEqual(figuresAfter('older', () => undefined), all.filter((name) => name !== 'small_machines.svg'));
});
