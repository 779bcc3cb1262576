// Goal: the words above a heat map name what one sees in it. Method: a run with each pattern, what
// `report` keeps of it, and the figure's own note.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { heatMap } from '../src/heat.js';

const folder = mkdtempSync(join(tmpdir(), 'shardsim_heat_'));
after(() => rmSync(folder, { recursive: true, force: true }));

/** The heat map's note for a run of ten seconds; empty where none is drawn. */
function noteFor(name, workload, more = {}) {
  const config = { name, duration: '10s', cluster: { nodes: 8 }, workload, ...more };
  const shardsim = (...args) => execFileSync(process.env.SHARDSIM, args, { cwd: folder });
  writeFileSync(join(folder, `${name}.json`), JSON.stringify(config));
  shardsim('run', `${name}.json`, '--quiet', '--out', 'result.json');
  shardsim('report', 'result.json', '--data', 'data.json');
  const { sections } = JSON.parse(readFileSync(join(folder, 'data.json'), 'utf8'));
  return heatMap(sections[0])[0]?.note ?? '';
}

const arrivals = { rate: '2k/s' };
const zipf = { arrivals, keys: { count: 10_000, distribution: { zipf: 1.2 } } };

test('one hot key', () => assert.match(noteFor('hot_key', zipf), /a hot key/));

test('a slow node', () => {
  const events = [{ at: '0s', slow: [3], factor: 4 }];
  assert.match(noteFor('slow', zipf, { events }), /Node 3 is slow: its service time is (3\.\d+|4)x/);
});

test('a moving head', () => {
  const keys = { count: 5000, distribution: 'latest', locality: 'adjacent' };
  const workload = { arrivals, keys, mix: { insert: 0.5, get: 0.5 } };
  assert.match(noteFor('newest', workload), /moves .* the newest keys are hot/);
});

test('a scan through all keys, between requests for any', () => {
  const rows = Array.from({ length: 20_000 }, (_, i) => {
    const key = i % 2 ? i / 2 : (i * 7919) % 10_000;
    return `${i / 2000},key ${Math.floor(key).toString().padStart(5, '0')}`;
  });
  writeFileSync(join(folder, 'trace.csv'), ['time,key', ...rows].join('\n') + '\n');
  const trace = { file: 'trace.csv', columns: { time: 'time', key: 'key' } };
  assert.match(noteFor('scan', { trace, mix: { get: 1 } }), /moves .* a scan/);
});

test('nothing to see', () => {
  assert.equal(noteFor('even', { arrivals, keys: { count: 10_000, distribution: 'uniform' } }), '');
});
