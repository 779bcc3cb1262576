// @ts-check
// Goal: the WebAssembly module gives the command's metrics, verdicts and errors for the six problems.
// Method: the module runs in node beside the command, which SHARDSIM names. All runs have seed 1, so no test fails by
// chance. problems.test.js compares further cells through the page.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { startModule } from '../src/laboratory_module.js';
import { cellsOf, exampleOf, strengthOf } from '../src/problem_choice.js';
import { commandIn, freshFolder } from './pages.js';

/** @typedef {{ problem: string, design: string, challenge: string, set: string[] }} Cell */

const folder = freshFolder('module');
const shardsim = commandIn(folder);
const page = join(folder, 'laboratory.html');
const small = { problem: 'kv_store', design: 'ring', challenge: 'normal', set: ['nodes=12', 'rate=10k', 'keys=10k'] };
/** @type {WebAssembly.Module} */
let compiled;

before(async () => {
  shardsim('report', '--laboratory');
  const [, json] = /id="laboratory">(.*?)<\/script>/s.exec(readFileSync(page, 'utf8')) ?? [];
  compiled = await WebAssembly.compile(new Uint8Array(gunzipSync(Buffer.from(JSON.parse(json).packed, 'base64'))));
});

after(() => rmSync(folder, { recursive: true }));

/** @param {Cell} cell @param {(state: any) => void} [progress] */
const run = (cell, progress) => startModule(compiled).runCell(cell, progress);
/** @param {string[]} path */
const readJson = (...path) => JSON.parse(readFileSync(join(...path), 'utf8'));
/** @param {Cell} cell */
const argumentsOf = ({ problem, design, challenge, set }) => [
  ...['run', problem, '--design', design, '--challenge', challenge, '--quiet'],
  ...set.flatMap((assignment) => ['--set', assignment]),
];

/** Returns the module's result. @param {Cell} cell */
function compareWithCommand(cell) {
  const out = mkdtempSync(join(folder, 'cell_'));
  shardsim(...argumentsOf(cell), '--out', out);
  const [{ file, state, mark, text, reason }] = readJson(out, 'summary.json').scorecards[0].designs[0].cells;
  const result = run(cell);
  assert.deepEqual(JSON.parse(result.metrics), readJson(out, file).metrics);
  const judged = startModule(compiled).compareCells({ ...cell, results: { [cell.design]: result } }).cells[cell.design];
  assert.deepEqual([judged.state, judged.mark, judged.text, reason && judged.reason], [state, mark, text, reason]);
  return { ...result, holds: state === 'holds' };
}

for (const [problem, challenge, ...set] of [
  ['kv_store', 'lost disk', 'rate=1k/s', 'data_size=2TB'],
  ['time_series', 'join', 'devices=5k', 'interval=10s'],
  ['feed', 'celebrity post', 'rate=200', 'celebrity=100k'],
  ['video', 'zone outage', 'rate=500', 'zipf=1.2'],
  ['analytics', 'cache flush', 'rate=1k'],
  ['orders', 'leave', 'rate=500'],
]) {
  test(`the most elaborate design of ${problem} matches the command beyond 2^32 ns`, () => {
    const { designs } = startModule(compiled).problems().find((/** @type {any} */ p) => p.name === problem);
    set.push('nodes=12', 'challenge.at=4.5s', 'challenge.min_requests=0');
    const { replay } = compareWithCommand({ problem, design: designs.at(-1), challenge, set });
    assert.ok(replay.end_s.at(-1) >= 5);
  });
}

test('each strength slider starts at the problem’s value, and both its ends are valid on the fewest nodes', () => {
  const module = startModule(compiled);
  for (const problem of module.problems()) {
    const load = problem.name === 'time_series' ? 'devices' : 'rate';
    for (const challenge of problem.challenges) {
      const choice = { ...exampleOf(problem), challenge };
      const strength = strengthOf(choice);
      assert.equal(Boolean(strength), 'strength' in problem.file.challenges[challenge] && challenge !== 'celebrity post');
      if (!strength) continue;
      const configWith = (/** @type {object} */ values) =>
        module.planCell(cellsOf({ ...choice, values: { nodes: 6, cores: 64, [load]: 500, ...values } })[0]).config;
      const usual = configWith({});
      assert.deepEqual(configWith({ [strength.name]: strength.inFile(problem.file) }), usual);
      for (const end of [strength.least, strength.limit]) assert.notDeepEqual(configWith({ [strength.name]: end }), usual);
    }
  }
});

test('latencies above 2^32 ns match the command', () => {
  const slow = ['rate=200', 'clients.timeout=30s', 'challenge.window=15s', 'challenge.min_requests=0'];
  const set = [...small.set, ...slow, 'events=[{"slow": [0, 1, 2, 3, 4, 5], "factor": 2000}]'];
  const { metrics, holds } = compareWithCommand({ ...small, set });
  assert.ok(JSON.parse(metrics).requests.latency_us.max > 5e6);
  assert.equal(holds, false);
});

test('the plan has a config that reruns the cell, and predicts its cost', () => {
  const plan = startModule(compiled).planCell(small);
  const result = run(small);
  writeFileSync(join(folder, 'cell.json'), JSON.stringify(plan.config));
  shardsim('run', 'cell.json', '--quiet', '--out', 'result.json');
  assert.deepEqual(JSON.parse(result.metrics), readJson(folder, 'result.json').metrics);
  assert.equal(Math.round(plan.requests), 10_000 * plan.duration_s);
  assert.ok(Math.abs(plan.events / result.events - 1) < 0.2, `${plan.events} against ${result.events}`);
});

test('progress advances, and a throw stops the run', () => {
  /** @type {number[]} */
  const times = [];
  /** @param {{ simulated_s: number, duration_s: number }} state */
  const stopHalfway = ({ simulated_s, duration_s }) => {
    if (simulated_s > duration_s / 2) throw new Error('halfway');
    times.push(simulated_s);
  };
  assert.throws(() => run(small, stopHalfway), /halfway/);
  assert.ok(times.length > 10 && times.every((time, i) => i === 0 || time > times[i - 1]));
});

test('the replay has the utilization that the service times predict', () => {
  const percent = run(small).replay.cpu.flat();
  const mean = percent.reduce((/** @type {number} */ sum, /** @type {number} */ p) => sum + p) / percent.length;
  const expected = (100 * (9500 * 220e-6 + 500 * 920e-6)) / 12;
  assert.ok(Math.abs(mean / expected - 1) < 0.05, `${mean}% against ${expected}%`);
});

test('the replay shows which nodes fail, join and leave', () => {
  const { zones, zone, state, cpu } = run({ ...small, challenge: 'zone outage' }).replay;
  assert.deepEqual([state[0], state.at(-1)], ['u'.repeat(12), 'duu'.repeat(4)]);
  assert.deepEqual([zones[zone[3]], cpu.at(-1)[3]], ['region0/zone0', 0]);
  const joined = run({ ...small, challenge: 'join' }).replay.state;
  assert.deepEqual([joined[0][12], joined.at(-1)[12]], ['a', 'u']);
  assert.match(run({ ...small, challenge: 'leave', set: [...small.set, 'keys=1k'] }).replay.state.at(-1), /^u*au*$/);
});

test("an error arrives with the command's message", () => {
  for (const wrong of [{ design: 'rnig' }, { challenge: 'flood' }, { set: ['nodes=0'] }, { set: ['rate=fast'] }]) {
    const cell = { ...small, ...wrong };
    const { stderr } = spawnSync(String(process.env.SHARDSIM), argumentsOf(cell), { cwd: folder, encoding: 'utf8' });
    const printed = stderr.replace(/\s+/g, ' ').replace(/^.*?error: /, '').trim();
    assert.throws(() => run(cell), { message: printed });
  }
  assert.throws(() => run({ ...small, problem: 'table' }), /there is no problem "table"/);
  assert.throws(() => run({ ...small, set: ['replications=2'] }), /make 2 runs/);
});

test('the module lacks only functions for files', () => {
  const ofFiles = /filesystem|temp_file|SortedRecords|read_edge_list|read_config_text|built_in_(scenarios|config)|old_result/;
  const missing = WebAssembly.Module.imports(compiled).filter(
    ({ module, name }) => module === 'env' && !ofFiles.test(name),
  );
  assert.deepEqual(missing, [], 'add their sources to report/laboratory/CMakeLists.txt');
});

test('the page has at most 4.3 MB', () => assert.ok(statSync(page).size <= 4.3e6, `${statSync(page).size} bytes`));
