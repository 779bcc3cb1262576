// Goal: a report shows what its results say, to everybody, and asks nobody else for anything.
// Method: a small sweep whose texts try to break out of the page, opened in Debian's Chromium.
// SHARDSIM names the command.
import assert from 'node:assert/strict';
import { readFileSync, readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import axe from 'axe-core';
import { commandIn, freshFolder, launch, openPage, tidyUp } from './pages.js';

const evil =
  '</script><script>window.broken = 1</script><img src=x onerror="window.broken = 2"> "quoted" 🙂';
const config = {
  name: 'evil<b>name',
  question: `Is this text? ${evil}`,
  duration: '6s',
  warmup: '500ms',
  cluster: { nodes: 8 },
  workload: { arrivals: { rate: '2k/s' }, keys: { count: 1000 } },
  events: [{ at: '1s', crash: [2], for: '1s' }],
  sweep: { grid: { '/store/placement/strategy': ['modulo', 'ring'] } },
  replications: 3,
  rank_by: 'hotspot.node.max',
};

const folder = freshFolder('report');
const page = {};
let browser;
let summary;

const shardsim = commandIn(folder);

/** The report in a window of its own, with what it said and asked for. */
async function open({ width = 1280, scheme = 'light' } = {}) {
  const opened = await browser.newPage();
  const heard = { errors: [], requests: [] };
  opened.on('console', (m) => m.type() !== 'log' && heard.errors.push(m.text()));
  opened.on('pageerror', (e) => heard.errors.push(e.message));
  opened.on('request', (r) => !/^(file|data|blob):/.test(r.url()) && heard.requests.push(r.url()));
  await opened.setViewport({ width, height: 900 });
  await opened.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: scheme }]);
  await opened.goto(`file://${folder}/report.html`);
  await opened.waitForSelector('body[data-drawn=yes]');
  return Object.assign(opened, heard);
}

before(async () => {
  writeFileSync(join(folder, 'config.json'), JSON.stringify(config));
  shardsim('run', 'config.json', '--out', 'results', '--quiet');
  shardsim('report', 'results');
  summary = JSON.parse(readFileSync(join(folder, 'results/summary.json'), 'utf8'));
  browser = await launch();
  page.wide = await open();
});

after(() => tidyUp(browser, folder));

test('opens without a complaint and without the network', () => {
  assert.deepEqual(page.wide.errors, []);
  assert.deepEqual(page.wide.requests, []);
});

test('texts of a config stay texts', async () => {
  assert.equal(await page.wide.$eval('h1', (e) => e.textContent), config.question);
  assert.equal(await page.wide.evaluate(() => window.broken), undefined);
  assert.equal(await page.wide.$('#report img, #report b'), null);
});

test('the table and the bars have the numbers of the result', async () => {
  // The first row is the design that ranks first, if there was a contest.
  const [{ order, result }] = summary.ranking.groups;
  const first = summary.compared[result === 'none' ? 0 : order[0]];
  const [metric, { value }] = Object.entries(first.metrics).find(([name]) =>
    name.endsWith('max_over_mean'),
  );
  const cell = await page.wide.$$eval(
    '.details thead th',
    (cells, title) => {
      const head = cells.find((c) => c.title === title);
      return head.closest('table').tBodies[0].rows[0].cells[head.cellIndex].textContent;
    },
    metric,
  );
  assert.equal(Number.parseFloat(cell), Number(value.toPrecision(3)));
  const texts = await page.wide.$$eval('figure svg text', (all) => all.map((t) => t.textContent));
  assert.ok(texts.includes(cell), `${cell} is in no figure`);
});

test('the page opens with the terminal’s verdict, the setup, the table and one chart of the ranked metric', async () => {
  const texts = (selector) =>
    page.wide.$$eval(selector, (all) => all.map((e) => e.textContent.replaceAll('\u00a0', ' ')));
  assert.deepEqual(await texts('.verdict'), summary.decision.verdicts);
  assert.deepEqual(await texts('.authored'), []);
  assert.deepEqual(await texts('.setup dd'), [summary.setup.simulated]);
  const cells = await texts('.details td');
  assert.ok(summary.setup.assumptions.length > 0);
  for (const { values } of summary.setup.assumptions) assert.ok(cells.includes(values.join(', ')), values[0]);
  assert.deepEqual(await texts('.record tbody td'), [summary.decision.designs, summary.findings[0].table].flatMap((t) => t.rows.flat()));
  assert.deepEqual(await texts('.record figure h3'), [summary.decision.finding]);
  const titles = await texts('figure h3');
  assert.equal(new Set(titles).size, titles.length);
});

test('in print, the decision record fits on the first page', async () => {
  const opened = await open();
  await opened.emulateMediaType('print');
  // US Letter, which is shorter than A4, with margins of half an inch.
  await opened.setViewport({ width: 720, height: 960 });
  assert.ok(await opened.$eval('.record', (e) => e.getBoundingClientRect().bottom <= 960));
  assert.equal(await opened.$eval('.details', (e) => getComputedStyle(e).breakBefore), 'page');
  await opened.close();
});

test('--format markdown writes the decision record, and links to its chart', () => {
  const chartOf = (file) => {
    const text = readFileSync(join(folder, file), 'utf8');
    assert.ok(text.startsWith('## Is this text? \\</script>\\<script>'), text);
    assert.ok(text.includes(`\n**${summary.decision.verdicts[0]}**\n`), text);
    assert.match(text, /^### Assumed\n\n\| topic \|/m);
    return /^!\[.* max CPU\]\((.*)\)$/m.exec(text)[1];
  };
  assert.equal(shardsim('report', 'results', '--format', 'markdown', '-o', 'a b/x.md'), 'Report: a b/x.md\n');
  assert.deepEqual(readdirSync(join(folder, 'a b')).sort(), [chartOf('a b/x.md'), 'x.md']);
  shardsim('report', 'results', '--format', 'markdown', '--figures', 'c (d)');
  assert.ok(chartOf('report.md').startsWith('c%20%28d%29/'));
  assert.match(readFileSync(join(folder, decodeURIComponent(chartOf('report.md'))), 'utf8'), /^<svg /);
});

test('each figure has marks, a title and a text for who can’t see it', async () => {
  const figures = await page.wide.$$eval('figure', (all) =>
    all.map((f) => ({
      title: f.querySelector('h3').textContent,
      said: f.querySelector('svg').getAttribute('aria-label'),
      marks: f.querySelectorAll('svg rect, .mark-rect path, .mark-symbol path, svg [d]').length,
    })),
  );
  assert.ok(figures.length >= 4, `only ${figures.map((f) => f.title)}`);
  for (const { title, said, marks } of figures) {
    assert.ok(marks >= 2, `${title} is empty`);
    assert.ok(said.startsWith(title) && said.length > title.length + 10, said);
  }
});

test('axe-core finds no serious fault, and nothing is wider than a phone', async () => {
  for (const view of [{ scheme: 'dark' }, { width: 390 }]) {
    const opened = await open(view);
    assert.ok(
      (await opened.evaluate(() => document.documentElement.scrollWidth)) <= (view.width ?? 1280),
    );
    await opened.evaluate(axe.source);
    const { violations } = await opened.evaluate(() => window.axe.run());
    const serious = violations.filter((v) => ['serious', 'critical'].includes(v.impact));
    assert.deepEqual(
      serious.map((v) => `${v.id}: ${v.nodes[0].html}`),
      [],
    );
    await opened.close();
  }
});

test('the figure on the screen is drawn before those above it', async () => {
  const last = await page.wide.$$eval('figure', (all) => all.at(-1).id);
  const opened = await browser.newPage();
  await opened.setViewport({ width: 1280, height: 60 });
  await opened.goto(`file://${folder}/report.html`);
  await opened.waitForSelector('body[data-drawn=yes]');
  const first = opened.evaluate((id) => {
    document.getElementById(id).scrollIntoView();
    return new Promise((seen) =>
      new MutationObserver(([change]) => seen(change.target.closest('figure').id)).observe(
        document.getElementById('report'),
        { childList: true, subtree: true },
      ),
    );
  }, last);
  await opened.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: 'dark' }]);
  assert.equal(await first, last);
  await opened.close();
});

test('a figure is saved as SVG, PNG and CSV', async () => {
  await page.wide.bringToFront();
  const session = await browser.target().createCDPSession();
  await session.send('Browser.setDownloadBehavior', {
    behavior: 'allow',
    downloadPath: join(folder, 'saved'),
  });
  const saved = () =>
    readdirSync(folder).includes('saved')
      ? readdirSync(join(folder, 'saved')).filter((f) => /\.(svg|png|csv)$/.test(f))
      : [];
  const written = () => saved().filter((f) => readFileSync(join(folder, 'saved', f)).length > 0);
  for (const [i, button] of (await page.wide.$$('figure button')).slice(0, 3).entries()) {
    await button.asLocator().click();
    for (let tries = 0; written().length <= i && tries < 600; ++tries)
      await new Promise((done) => setTimeout(done, 100));
  }
  const start = Object.fromEntries(
    saved().map((f) => [f.slice(-3), readFileSync(join(folder, 'saved', f), 'latin1').slice(0, 6)]),
  );
  assert.deepEqual(start, { svg: '<svg x', png: '\x89PNG\r\n', csv: 'point,' });
});

test('the same figures are drawn as files without a browser', () => {
  shardsim('report', 'results', '--figures', 'figures', '--pdf');
  const files = readdirSync(join(folder, 'figures'));
  const svgs = files.filter((file) => file.endsWith('.svg'));
  assert.ok(svgs.length >= 4);
  for (const file of svgs) {
    assert.match(readFileSync(join(folder, 'figures', file), 'utf8'), /^<svg .*<\/svg>$/s);
    const pdf = readFileSync(join(folder, 'figures', file.replace(/svg$/, 'pdf')), 'latin1');
    assert.ok(pdf.startsWith('%PDF'), file);
  }
});

test('a hundred results of a thousand nodes make a page of less than 10 MB, which opens', async () => {
  const large = { duration: '50ms', warmup: '10ms', cluster: { nodes: 1000 } };
  writeFileSync(join(folder, 'large.json'), JSON.stringify(large));
  shardsim('run', 'large.json', '--out', 'large/0.json', '--quiet');
  // The same, told of other configs.
  const result = JSON.parse(readFileSync(join(folder, 'large/0.json'), 'utf8'));
  for (let i = 1; i < 100; ++i) {
    result.config.cluster.node.queue = 1000 + i;
    writeFileSync(join(folder, `large/${i}.json`), JSON.stringify(result));
  }
  shardsim('report', 'large', '-o', 'large.html');
  assert.ok(statSync(join(folder, 'large.html')).size < 10e6);
  const opened = await browser.newPage();
  await opened.goto(`file://${folder}/large.html`);
  await opened.waitForSelector('body[data-drawn=yes]');
  assert.ok((await opened.$$('figure svg')).length >= 3);
});

test('a sweep over two numbers shows who is the best where', async () => {
  const places = ['modulo', 'ring'];
  const grid = {
    '/cluster/nodes': [4, 32],
    '/workload/keys/count': [100, 100000],
    '/store/placement/strategy': places,
  };
  const short = { duration: '300ms', warmup: '10ms', replications: 1 };
  const map = { ...config, ...short, question: 'Who?', sweep: { grid } };
  delete map.events;
  delete map.rank_by;
  writeFileSync(join(folder, 'map.json'), JSON.stringify(map));
  shardsim('run', 'map.json', '--out', 'map', '--quiet');
  shardsim('report', 'map', '--figures', 'map_figures');
  const [svg] = readdirSync(join(folder, 'map_figures')).filter((f) => f.includes('winners'));
  const texts = readFileSync(join(folder, 'map_figures', svg), 'utf8');
  const { compared, ranking } = JSON.parse(readFileSync(join(folder, 'map/summary.json'), 'utf8'));
  const metric = ranking.metric;
  // Of the largest cluster with the most keys, the cell has the value of the design ranked first.
  const first = ranking.groups
    .map(({ order }) => compared[order[0]])
    .find(({ values }) => values['/cluster/nodes'] === 32 && values['/workload/keys/count'] === 100000);
  assert.equal(metric, '/metrics/hotspot/max_throughput_per_s'); // more is better
  const best = first.metrics[metric].value;
  const digits = best.toExponential(2).replace('.', '').slice(0, 3);
  assert.match(texts, new RegExp(`[ >]${[...digits].join('[.,]?')}`));
  assert.ok(places.some((place) => texts.includes(`>${place}: `)));
});

test('pages of random results open without a complaint', async () => {
  // The same every time: a linear congruential generator.
  let state = 7;
  const draw = (...choices) => {
    state = (state * 1103515245 + 12345) % 2 ** 31;
    return choices[Math.floor((state / 2 ** 31) * choices.length)];
  };
  const files = Array.from({ length: 12 }, (_, i) => {
    const random = {
      question: 'What happens?',
      duration: draw('20ms', '1s', '7s'),
      cluster: { nodes: draw(3, 6, 40), topology: { zones: draw(1, 3) } },
      workload: { arrivals: { rate: draw('1/s', '500/s', '4k/s') }, keys: { count: draw(1, 2000) }, mix: draw({ get: 1 }, { get: 0.5, put: 0.5 }) },
      events: draw([], [{ at: '5ms', crash: [0, 1], for: '1s' }], [{ at: '10ms', crash: [0, 1, 2] }], [{ at: '8ms', add_nodes: 1 }]),
      clients: { timeout: draw('1ms', '1s') },
    };
    writeFileSync(join(folder, 'random.json'), JSON.stringify(random));
    shardsim('run', 'random.json', '--out', `random/${i}.json`, '--quiet');
    return `random/${i}.json`;
  });
  for (const some of [files, ...files.map((file, i) => [file, files[(i + 1) % files.length]])]) {
    shardsim('report', ...some, '-o', 'random.html');
    const opened = await openPage(browser, join(folder, 'random.html'));
    assert.ok((await opened.$$('figure svg')).length > 0, some.join(' '));
    await opened.close();
  }
});

test('shift and the wheel zoom into a run, and a double click shows all of it', async () => {
  await page.wide.bringToFront(); // who is behind others hears no mouse
  const figure = await page.wide.$('figure[id$=_timeline]');
  await figure.scrollIntoView();
  const drawn = await figure.evaluate((f) => {
    window.textsNow = () =>
      [...f.querySelectorAll('svg text')].map((text) => text.textContent).sort().join(' ');
    return window.textsNow();
  });
  const changed = (to) => page.wide.waitForFunction(to, {}, drawn);
  const box = await (await figure.$('svg')).boundingBox();
  const middle = [box.x + box.width / 2, box.y + box.height * 0.6];
  await page.wide.mouse.move(...middle);
  await page.wide.keyboard.down('Shift');
  await page.wide.mouse.wheel({ deltaY: -400 });
  await page.wide.keyboard.up('Shift');
  await changed((before) => window.textsNow() !== before);
  await page.wide.mouse.click(...middle, { count: 2 });
  await changed((before) => window.textsNow() === before);
});
