// @ts-check
// Goal: the six problems of the laboratory give the command's results, and bear what readers do to them.
// Method: Debian's Chromium opens the page, and a shell runs the command that the page shows. All runs have seed 1, and
// no test measures time, so none fails by chance. SHARDSIM names the command.
/** @import { Browser, BrowserContext, Page } from 'puppeteer-core' */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import axe from 'axe-core';
import { commandIn, freshFolder, launch, tidyUp } from './pages.js';

const folder = freshFolder('problems');
const downloads = join(folder, 'downloads');
const shardsim = commandIn(folder);
const [desktop, phone] = [1280, 360];
/** @type {Browser} */
let browser;
/** @type {BrowserContext} */
let context;
/** @type {Page} Tests share it where they can, since each new one compiles the module again. */
let page;
/** @type {string[]} errors and warnings in the console, and requests to the network */
const complaints = [];

/** Replaces the page. @param {string} fragment @param {() => void} [prepare] runs before the page's script */
async function open(fragment, prepare) {
  await page?.close();
  page = await context.newPage();
  page.setDefaultTimeout(0); // the browser's protocol has one
  page.on('console', (message) => message.type() !== 'log' && complaints.push(message.text()));
  page.on('pageerror', (error) => complaints.push(String(error)));
  page.on('request', (request) => /^(file|blob|data):/.test(request.url()) || complaints.push(request.url()));
  if (prepare) await page.evaluateOnNewDocument(prepare);
  await page.setViewport({ width: desktop, height: 900 });
  await page.goto(`file://${folder}/page.html${fragment}`);
  await page.waitForSelector('body[data-drawn=yes]');
}

before(async () => {
  shardsim('report', '--laboratory', '--out', 'page.html');
  mkdirSync(downloads);
  browser = await launch(300_000);
  context = await browser.createBrowserContext({ downloadBehavior: { policy: 'allow', downloadPath: downloads } });
  await open('');
});

after(() => tidyUp(browser, folder));

async function finished() {
  await page.waitForSelector('.problem[data-state=finished]');
  assert.deepEqual(complaints.splice(0), []);
}

/** Follows a link within the page, and waits for its results. @param {string} fragment */
async function visit(fragment) {
  await page.evaluate((to) => {
    history.replaceState(null, '', '#elsewhere');
    location.hash = to;
    return new Promise((followed) => addEventListener('hashchange', () => followed(true), { once: true }));
  }, fragment);
  await finished();
}

/** @param {string} selector */
const textsOf = (selector) => page.$$eval(selector, (all) => all.map((e) => e.textContent));
/** @param {string} selector */
const textOf = async (selector) => (await textsOf(selector))[0];
/** @param {string} selector */
const countOf = async (selector) => (await textsOf(selector)).length;
const marks = () => page.$$eval('.outcome', (all) => all.map((e) => e.classList[1]));
const sliderValues = () => page.$$eval('.sliders input', (all) => all.filter((e) => e.type === 'text').map((e) => e.value));
const fragment = () => page.evaluate(() => location.hash);
/** @param {string} file */
const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'));

/** @param {string} title of a slider @param {string} text */
async function type(title, text) {
  await page.click(`[aria-label="${title}, as a number"]`, { count: 3 });
  await page.keyboard.type(`${text}\n`);
}

/** @param {string} selector @param {import('puppeteer-core').KeyInput} key */
async function press(selector, key) {
  await page.focus(selector);
  await page.keyboard.press(key);
}

/** Returns the path of the file. @param {'config' | 'metrics'} kind @param {number} side */
async function download(kind, side) {
  for (const old of readdirSync(downloads)) rmSync(join(downloads, old));
  await press(`.downloads > :nth-child(${side + 1}) [aria-label^="Download ${kind}"]`, 'Enter');
  for (let attempt = 0; attempt < 2000; ++attempt) {
    await sleep(100);
    const names = readdirSync(downloads);
    if (names.length === 1 && names[0].endsWith(`_${kind}.json`)) return join(downloads, names[0]);
  }
  return assert.fail(`the ${kind} did not arrive`);
}

/** Compares both sides with the command that the page shows, and returns the command's results. */
async function compareWithCommand() {
  const out = mkdtempSync(join(folder, 'cells_'));
  const command = await textOf('.problem pre');
  execFileSync('sh', ['-c', `shardsim() { "$SHARDSIM" "$@" --quiet --jobs 1 --out '${out}'; }; ${command}`], { cwd: folder });
  const { designs, verdict } = readJson(join(out, 'summary.json')).scorecards[0];
  assert.equal(await textOf('.verdict'), `${verdict[0]}.`);
  const results = [];
  for (const [side, name] of (await textsOf('.designs option:checked')).entries()) {
    const [cell] = designs.find((/** @type {{ name: string }} */ design) => design.name === name).cells;
    results.push(readJson(join(out, cell.file)));
    assert.deepEqual(readJson(await download('metrics', side)), results[side].metrics, `${name}: ${command}`);
    const outcome = (await textsOf('.outcome'))[side].toLowerCase();
    for (const part of cell.mark === 'none' ? ['does not apply'] : [cell.mark, cell.text, cell.reason]) {
      assert.ok(outcome.includes(part.toLowerCase()), `${part} in ${outcome}`);
    }
  }
  return results;
}

// A low load lengthens the window beyond 2^32 ns. `skew` is the end of that slider.
const problems = {
  kv_store: { long: 'challenge=zone+outage&nodes=9&rate=800', skew: 'zipf=2' },
  // In a join, the streaming node is the hottest at any skew.
  time_series: { long: 'challenge=zone+outage&nodes=9&devices=8000', skew: 'zipf=2' },
  feed: { long: 'left=hybrid&right=on+write&challenge=normal&nodes=9&rate=150&celebrity=10000', skew: 'celebrity=2500000' },
  video: { long: 'challenge=cache+flush&nodes=9&rate=500', skew: 'zipf=2' },
  // Skew also leaves fewer sums to write, which on a few nodes offsets the hot client.
  analytics: { long: 'challenge=zone+outage&rate=800', skew: 'zipf=2' },
  orders: { long: 'challenge=leave&nodes=9&rate=800', skew: 'zipf=2' },
};

for (const [problem, { long, skew }] of Object.entries(problems)) {
  test(`${problem}: in the example one design fails and one holds, with the command’s metrics`, async () => {
    await visit(`#problem=${problem}`);
    assert.deepEqual(await marks(), ['fails', 'holds']);
    assert.equal((await textsOf('.descriptions p')).filter((text) => /\w+ .*\.$/.test(text)).length, 2);
    const [{ config, metrics }] = await compareWithCommand();
    const { keys, arrivals } = config.workload;
    const load = problem === 'time_series' ? keys.count : Number(arrivals.rate.replace('k', 'e3').replace('/s', ''));
    const skewed = problem === 'feed' ? config.feed.followers.most * keys.count : (keys.distribution.zipf?.exponent ?? 0);
    assert.deepEqual((await sliderValues()).map(Number), [config.cluster.nodes, config.cluster.node.servers, load, skewed]);
    assert.ok((await countOf('.nodes > :first-child .hot')) >= 3, 'the replay opens on the overload');
    assert.equal(await countOf('.nodes .up'), 2 * metrics.hotspot.node.loads.length);
  });

  test(`${problem}: a long run matches the command and the downloaded config, and skew loads the hottest node`, async () => {
    await visit(`#problem=${problem}&${long}`);
    const usual = readJson(await download('metrics', 0)).hotspot.node.max;
    await press('.slider:last-child [type=range]', 'End');
    await finished();
    assert.ok((await textOf('.problem pre')).endsWith(`--set ${skew}`));
    const [left, right] = await compareWithCommand();
    assert.ok(right.metrics.window.end_s > 5, `${right.metrics.window.end_s} s`);
    assert.ok(left.metrics.hotspot.node.max > 1.1 * usual, `${left.metrics.hotspot.node.max} against ${usual}`);
    shardsim('run', await download('config', 1), '--quiet', '--out', `${problem}.result.json`);
    assert.deepEqual(readJson(join(folder, `${problem}.result.json`)).metrics, right.metrics);
  });
}

test('a weaker challenge or more cores save the simple design, as in the command', async () => {
  await visit('#problem=orders&huge_customers=25');
  await press('.strength [type=range]', 'ArrowLeft');
  await page.keyboard.press('ArrowLeft');
  await finished();
  assert.equal(await textOf('.strength p'), 'The largest customer has 15% of the requests.');
  assert.match(await fragment(), /&huge_customers=15$/);
  assert.deepEqual(await marks(), ['holds', 'holds']);
  assert.equal((await compareWithCommand())[0].config.workload.keys.flash[0].share, 0.15);
  await type('Strength (%)', '100');
  assert.match(await textOf('.status'), /from 1 to 95/);
  await type('Strength (%)', '50');
  await type('Cores per node', '2');
  await finished();
  assert.match(await textOf('.problem pre'), /'huge customers' --set cores=2$/);
  assert.deepEqual(await marks(), ['holds', 'holds']);
  await compareWithCommand();
});

test('a tight design has its own mark, and one with salts its trade-off', async () => {
  await visit('#problem=orders&huge_customers=35');
  assert.deepEqual(await marks(), ['tight', 'holds']);
  await compareWithCommand();
  await visit('#problem=time_series');
  assert.match((await textsOf('.outcome'))[1], /salted writes must be mergeable/);
});

test('a reader builds a timeline and moves an event, and gets the command’s table and verdict', async () => {
  await visit('#nodes=9&rate=2000');
  for (const button of [1, 2, 3]) await press(`.steps > button:nth-of-type(${button})`, 'Enter');
  await press('[aria-label="Event 2: Starts at (s)"]', 'ArrowLeft');
  await finished();
  const command = await textOf('.problem pre');
  assert.match(command, / --at '2s: zone outage for 6s' --at '9s: join=10%' --at '12s: rate=2x for 2s' /);
  execFileSync('sh', ['-c', `shardsim() { "$SHARDSIM" "$@" --quiet --jobs 1 --out timeline; }; ${command}`], { cwd: folder });
  const { decision, findings, points } = readJson(join(folder, 'timeline/summary.json'));
  assert.equal(await textOf('.verdict'), `${decision.verdicts[0]}.`);
  assert.deepEqual(await textsOf('.findings td'), findings[0].table.rows.flat());
  assert.deepEqual(readJson(await download('metrics', 0)), readJson(join(folder, 'timeline', points[0].file)).metrics);
  await page.waitForSelector('.problem figure svg');
  assert.ok((await textsOf('.problem figure text')).includes('join=10%'));
  const shown = await textOf('.findings');
  await open(await fragment());
  await finished();
  assert.equal(await textOf('.findings'), shown);
  await press('[value=normal]', 'Space');
  await finished();
  assert.equal(await countOf('.event, .problem figure'), 0);
});

test('the strength slider follows the challenge', async () => {
  await visit('#join=50&challenge=join&nodes=6&rate=500');
  assert.equal(await textOf('.strength p'), '50% more nodes join.');
  await press('[value=normal]', 'Space');
  await finished();
  assert.equal(await countOf('.strength input'), 0);
  assert.doesNotMatch(await textOf('.problem pre'), /join/);
});

const time = '[aria-label="Simulated time"]';

test('the time slider shows the replicas of a key turn hot, a zone fail, and a node join', async () => {
  /** @type {[string, string, number, number][]} */
  const changes = [
    ['', '.hot', 0, 3],
    ['challenge=zone+outage&nodes=9&rate=6000', '.down', 0, 3],
    ['problem=time_series&challenge=join&nodes=9&devices=8000', '.up', 9, 10],
  ];
  for (const [link, marks, atStart, atEnd] of changes) {
    await visit(`#${link}`);
    assert.equal(await countOf(`.nodes > :first-child ${marks}`), atEnd, marks);
    await press(time, 'Home');
    assert.equal(await countOf(`.nodes > :first-child ${marks}`), atStart, marks);
  }
});

test('the timelines share their axes, and state the values at the slider’s time', async () => {
  await visit('#time=1.05');
  assert.deepEqual(await textsOf('.timelines > :nth-child(odd) text'), await textsOf('.timelines > :nth-child(even) text'));
  const [left, right] = [readJson(await download('metrics', 0)).timeline, readJson(await download('metrics', 1)).timeline];
  const interval = Math.floor(parseFloat(await textOf('.player span')) / left.interval_s);
  const errors = Number((left.failed[interval] / left.interval_s).toPrecision(3)).toLocaleString('en');
  const p99 = `${Number((right.p99_us[interval] / 1e3).toPrecision(3))} ms`;
  assert.deepEqual(await textsOf('.timelines strong'), ['unbounded', p99, errors, '0', '0', '0']);
});

test('errors that come after the window appear where their requests start', async () => {
  await visit('#problem=orders&rate=11000');
  assert.match(await textOf('.timelines > :nth-child(3) p'), /: [1-9][\d,]* errors\/s$/);
  assert.match(await textOf('.timelines > :nth-child(4) p'), /0 errors\/s$/);
});

test('a run that would take too long is offered as a command and a config', async () => {
  await visit('#rate=5e7');
  assert.equal(await textOf('.verdict'), 'These runs are too long for the browser.');
  assert.match(await textOf('.problem pre'), /--set rate=50000000$/);
  assert.deepEqual(await textsOf('.downloads button'), ['Download config', 'Download config']);
  assert.equal(await countOf('.replay[hidden]'), 1);
});

test('a bad number gets a message, from the page or the simulator, and the next one runs', async () => {
  await visit('#problem=feed&challenge=normal&rate=200&celebrity=90000000');
  assert.match(await textOf('.outcome'), /^Cannot run.*(celebrity|followers)/s);
  await type('Nodes', '201');
  assert.equal(await textOf('.status'), 'Nodes: “201” is not a whole number from 6 to 200.');
  await type('Followers of the top celebrity', '20000');
  await finished();
  assert.equal(await textOf('.status'), '');
  assert.equal(await countOf('.outcome.holds'), 2);
});

test('a bad link gets a message and the example, and its markup stays text', async () => {
  const markup = '<b id=planted>$(x)</b>';
  const links = [
    ...['problem', 'left', 'challenge', 'rate', 'time'].map((key) => [`${key}=${encodeURIComponent(markup)}`, `“${markup}”`]),
    [encodeURIComponent(markup), `no slider “${markup}”`],
    ['problem=constructor', 'no problem “constructor”'],
    [`at=2s:+${encodeURIComponent(markup)}`, 'no event that the page offers'],
    ['at=99s:+rate=2x', 'from 1 to 60'],
    ['nodes=2000', 'from 6 to 200'],
    ['nodes=30&nodes=12', '“nodes” is given twice'],
    ['zipf=', '“” is not a number'],
    ['right=%E0%A4%', 'no design'],
    [`left=${'x'.repeat(5000)}`, 'xx…”'],
    ['a&b&c&d&e&f&g', 'And 2 more.'],
  ];
  await visit('#');
  const command = await textOf('.problem pre');
  for (const [link, message] of links) {
    await visit(`#${link}`);
    assert.ok((await textOf('.status.wrong')).includes(message), link);
    assert.equal(await countOf('#planted'), 0);
    assert.equal(await textOf('.problem pre'), command);
  }
});

test('every problem fits a phone, also with 200 nodes and a long message', async () => {
  await page.setViewport({ width: phone, height: 700 });
  for (const link of [...Object.keys(problems).map((name) => `problem=${name}`), `challenge=normal&nodes=200&rate=10000&${'W'.repeat(99)}`]) {
    await visit(`#${link}`);
    await press('.problem summary', 'Enter');
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), phone, link);
  }
  assert.equal(await countOf('.nodes .up'), 400);
});

test('axe-core finds no fault in light or dark colors', async () => {
  await visit('#');
  await page.evaluate(axe.source);
  for (const value of ['dark', 'light']) {
    await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value }]);
    assert.deepEqual(await page.evaluate('axe.run().then((r) => r.violations.map((v) => v.id + v.nodes[0].html))'), []);
  }
});

test('the keyboard works every control, and the address restores what it chose', async () => {
  await page.setViewport({ width: desktop, height: 900 });
  await visit(`#${problems.kv_store.long}`);
  await page.focus('nav.problems a:last-child');
  // The challenge, three buttons that add events, four sliders with their fields, and the designs.
  for (const key of /** @type {const} */ (['ArrowRight', 'Shift', 'Shift', 'Shift', 'ArrowRight', 'End', 'ArrowRight', 'End', 'ArrowRight', 'End', 'ArrowLeft', 'End', 'ArrowUp', 'ArrowUp'])) {
    await page.keyboard.press('Tab');
    await page.keyboard.press(key);
  }
  await finished();
  await page.keyboard.press('Tab');
  await page.keyboard.press('Space');
  await page.waitForFunction(() => location.hash.includes('time=')); // it has played to the end
  await page.keyboard.press('Tab');
  await page.keyboard.press('Home');
  assert.match(await textOf('.player'), /^Play.*warm-up$/);
  const [link, shown] = [await fragment(), await textOf('.problem')];
  assert.match(link, /^#problem=kv_store&left=modulo&right=range&challenge=lost\+disk&nodes=10&cores=2&rate=1000&zipf=0.85&time=0\.\d+$/);
  await open(link);
  await finished();
  assert.equal(await textOf('.problem'), shown);
});

test('a run shows its progress, and the next change ends its workers', async () => {
  await open('#challenge=normal&nodes=200&rate=500000', () => {
    const { terminate } = Worker.prototype;
    Worker.prototype.terminate = function () {
      document.body.dataset.terminated = String(Number(document.body.dataset.terminated ?? 0) + 1);
      terminate.call(this);
    };
    // The page itself makes the change, so that the run cannot end first.
    const observer = new MutationObserver(() => {
      const field = document.querySelector('[aria-label="Requests/s, as a number"]');
      if (!(field instanceof HTMLInputElement) || !document.querySelector('progress')?.value) return;
      observer.disconnect();
      field.value = '10000';
      field.dispatchEvent(new Event('change'));
    });
    observer.observe(document, { subtree: true, attributes: true });
  });
  await finished();
  assert.equal(await page.evaluate(() => document.body.dataset.terminated), '2');
  assert.match(await textOf('.problem pre'), /--set nodes=200 --set rate=10000$/);
  await compareWithCommand();
});

test('a run that exceeds its estimate stops at the limit, and its worker takes the next', async () => {
  // A low limit keeps this cheap. Both designs expect under 140,000 events, but with its retries the left has 215,000.
  await open('#problem=video', () => {
    const { postMessage } = Worker.prototype;
    Worker.prototype.postMessage = function (/** @type {object} */ request) {
      postMessage.call(this, { ...request, maxEvents: 175_000 });
    };
  });
  await finished();
  assert.match((await textsOf('.outcome strong')).join('; '), /^Too long for the browser; ✓ holds: \d+%$/);
  assert.equal(await countOf('.nodes svg[aria-hidden]'), 1);
  await press('[value=normal]', 'Space');
  await finished();
  assert.deepEqual(await marks(), ['holds', 'holds']);
});

test('an old link opens the placements, and the browser’s history leads back to them', async () => {
  await open('#laboratory_section');
  assert.match(await textOf('.compared'), /From 9 to 10 nodes/);
  await press('nav.problems a', 'Enter');
  await finished();
  assert.equal(await textOf('[aria-current]'), 'Key-value store');
  await page.goBack();
  await page.waitForSelector('#laboratory_section .compared svg');
});

test('the page opens on a finished example, even without WebAssembly', async () => {
  await open('', () => Reflect.deleteProperty(globalThis, 'WebAssembly'));
  assert.deepEqual(await marks(), ['fails', 'holds']);
  assert.match(await textOf('.status'), /no WebAssembly/);
  assert.equal(await countOf('.nodes .hot'), 3);
  await visit('#problem=orders');
  assert.match(await textOf('.outcome'), /needs WebAssembly/);
});
