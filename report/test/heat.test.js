// Goal: a heat map is drawn where it shows a pattern, and only there. Method: a run with each pattern, what
// `report` keeps of it, and the hottest row of each column of the figure.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { heatMap } from '../src/heat.js';

const folder = mkdtempSync(join(tmpdir(), 'shardsim_heat_'));
after(() => rmSync(folder, { recursive: true, force: true }));

/** The heat map of a run of ten seconds; undefined where none is drawn. */
function mapOf(name, workload, more = {}) {
  const config = { name, duration: '10s', cluster: { nodes: 8 }, workload, ...more };
  const shardsim = (...args) => execFileSync(process.env.SHARDSIM, args, { cwd: folder });
  writeFileSync(join(folder, `${name}.json`), JSON.stringify(config));
  shardsim('run', `${name}.json`, '--quiet', '--out', 'result.json');
  shardsim('report', 'result.json', '--data', 'data.json');
  const { sections } = JSON.parse(readFileSync(join(folder, 'data.json'), 'utf8'));
  return heatMap(sections[0])[0];
}

/** How much of the key space, in percent, is the hottest at some time. */
function hottestRange({ rows }) {
  const columns = Map.groupBy(rows, (row) => row.from_s).values();
  const hottest = [...columns].map((cells) => cells.reduce((a, b) => (b.requests_per_s > a.requests_per_s ? b : a)).from_percent);
  return Math.max(...hottest) - Math.min(...hottest);
}

const arrivals = { rate: '2k/s' };
const zipf = { arrivals, keys: { count: 10_000, distribution: { zipf: 1.2 } } };

test('one hot key', () => assert.ok(mapOf('hot_key', zipf).rows.some((row) => row.requests_per_s > 400)));

test('a slow node', () => {
  const events = [{ at: '0s', slow: [3], factor: 4 }];
  assert.match(mapOf('slow', zipf, { events }).note, /Node 3 is slow: its service time is (3\.\d+|4)x/);
});

test('a moving head', () => {
  const keys = { count: 5000, distribution: 'latest', locality: 'adjacent' };
  const workload = { arrivals, keys, mix: { insert: 0.5, get: 0.5 } };
  assert.ok(hottestRange(mapOf('newest', workload)) >= 50);
});

test('a scan through all keys, between requests for any', () => {
  const rows = Array.from({ length: 20_000 }, (_, i) => {
    const key = i % 2 ? i / 2 : (i * 7919) % 10_000;
    return `${i / 2000},key ${Math.floor(key).toString().padStart(5, '0')}`;
  });
  writeFileSync(join(folder, 'trace.csv'), ['time,key', ...rows].join('\n') + '\n');
  const trace = { file: 'trace.csv', columns: { time: 'time', key: 'key' } };
  assert.ok(hottestRange(mapOf('scan', { trace, mix: { get: 1 } })) >= 90);
});

test('nothing to see', () => {
  assert.equal(mapOf('even', { arrivals, keys: { count: 10_000, distribution: 'uniform' } }), undefined);
});
