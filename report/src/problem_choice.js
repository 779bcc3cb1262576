// @ts-check
// What the reader of the six problems chooses, as cells for the module, as commands and as a URL.
// Designs, challenges and default values come from the problem files.
/** @import { Quantity } from './laboratory_controls.js' */
/** @import { CellAnswer, CellRequest, Problem } from './problem_types.js' */
/** @import { TimelineEvent } from './timeline_events.js' */
import { objection, quoted } from './laboratory_controls.js';
import { addEventFromText, eventText } from './timeline_events.js';

/**
 * `values` has the sliders that differ from the problem file, by their names for `--set`. `time_s` is the
 * position of the replay, once the reader has moved it. Any `events` replace the challenge.
 * @typedef {{ problem: Problem, designs: string[], challenge: string, values: Record<string, number>,
 *   events: TimelineEvent[], time_s?: number }} Choice
 * @typedef {Quantity & { name: string, unit?: string, means?: string, inFile: (file: any) => number }} Setting
 */

export const sides = ['left', 'right'];

/** A count, share or rate of a problem file, such as "100k", "10%" or "4k/s". @param {string | number} text */
function amountOf(text) {
  const [, digits, prefix] = /^([\d.]+)([%kM]?)(\/s)?$/.exec(String(text)) ?? [];
  return Number(digits) * ({ '%': 0.01, k: 1e3, M: 1e6 }[prefix] ?? 1);
}

/** Ten round numbers per decade. @param {number} min @param {number} max */
const roundSteps = (min, max) =>
  [-3, -2, -1, 0, 1, 2, 3, 4, 5]
    .flatMap((power) => [10, 12, 15, 20, 25, 30, 40, 50, 60, 80].map((digits) => Number(`${digits}e${power}`)))
    .filter((step) => step >= min && step <= max);

/** @type {Setting} */
const nodes = { name: 'nodes', title: 'Nodes', least: 6, most: 200, limit: 200, inFile: (file) => file.cluster.nodes };

/** @type {Setting} */
const cores = { name: 'cores', title: 'Cores per node', steps: [1, 2, 4, 8, 16, 32, 64], limit: 64, inFile: (file) => file.cluster.node.cores };

/** @param {number} min @param {number} max @returns {Setting} */
const rate = (min, max) => ({
  name: 'rate',
  title: 'Requests/s',
  steps: roundSteps(min, max),
  limit: 1e8,
  inFile: (file) => Object.values(file.workload.rates).reduce((sum, text) => sum + amountOf(text), 0),
});

/** @param {string} key @returns {Setting} */
const zipf = (key) => ({
  name: 'zipf',
  title: `${key} skew (Zipf)`,
  least: 0,
  most: 2,
  step: 0.05,
  limit: 3,
  inFile: (file) => file.workload.keys?.distribution?.zipf ?? 0,
});

/** @type {Setting} */
const devices = {
  name: 'devices',
  title: 'Devices',
  steps: roundSteps(5e3, 1.5e6),
  least: 100,
  limit: 1e8,
  inFile: (file) => amountOf(file.time_series.devices),
};

/** @type {Setting} */
const celebrity = {
  name: 'celebrity',
  title: 'Followers of the top celebrity',
  steps: roundSteps(1e4, 2.5e6),
  limit: 1e8,
  inFile: ({ feed }) => Math.round(feed.followers.most * amountOf(feed.users)),
};

/**
 * Each system's title, its sliders for size, load and skew, and its example: a challenge in which the first design
 * fails and the second holds.
 * @type {Record<string, { title: string, settings: Setting[], challenge: string, designs: string[] }>}
 */
export const systems = {
  kv_store: {
    title: 'Key-value store',
    settings: [nodes, cores, rate(500, 4e5), zipf('Key')],
    challenge: 'hot reads',
    designs: ['ring', 'composite, coalescing, salts'],
  },
  time_series: {
    title: 'Time series',
    settings: [nodes, cores, devices, zipf('Device')],
    challenge: 'chatty devices',
    designs: ['device', 'device, salts'],
  },
  feed: {
    title: 'Social feed',
    settings: [nodes, cores, rate(100, 3e4), celebrity],
    challenge: 'celebrity post',
    designs: ['on write', 'hybrid'],
  },
  video: {
    title: 'Video catalog',
    settings: [nodes, cores, rate(500, 1e5), zipf('Video')],
    challenge: 'popular tag',
    designs: ['by tag', 'global, copies'],
  },
  analytics: {
    title: 'Analytics',
    settings: [nodes, cores, rate(500, 1.5e5), zipf('Client')],
    challenge: '90% client',
    designs: ['by client', 'client, salts'],
  },
  orders: {
    title: 'Orders',
    settings: [nodes, cores, rate(500, 1.5e5), zipf('Customer')],
    challenge: 'huge customers',
    designs: ['by customer', 'by order ID'],
  },
};

/** The largest valid strength, in percent or per second. @param {string} path of its setting @param {number} usual */
function maxStrength(path, usual) {
  if (path.startsWith('workload.extra.')) return 10 * usual;
  if (path.endsWith('.add_nodes')) return 100;
  // Half of the smallest cluster still has a node for each replica.
  return path.endsWith('.remove_random') ? 50 : 95;
}

/**
 * The slider for the strength of the chosen challenge. There is none for a setting outside the challenge, such as the
 * celebrity's followers, which has its own.
 * @param {Choice} choice @returns {Setting | undefined}
 */
export function strengthOf({ problem, challenge, events }) {
  if (events.length > 0) return undefined;
  const own = problem.file.challenges[challenge];
  /** @type {{ name: string, of?: string, means: string }} */
  const { name, of: path = '', means } = own.strength ?? {};
  const written = path.split('.').reduce((value, key) => value?.[key], own);
  if (written === undefined) return undefined;
  const unit = path.endsWith('.rate') ? '/s' : '%';
  const usual = Number((amountOf(written) * (unit === '%' ? 100 : 1)).toPrecision(6));
  const [least, limit] = [Math.min(1, usual / 10), maxStrength(path, usual)];
  const steps = [...new Set([...roundSteps(least, limit), usual, limit])].sort((a, b) => a - b);
  return { name, title: `Strength (${unit === '%' ? unit : 'requests/s'})`, unit, means, steps, step: 0.01, least, limit, inFile: () => usual };
}

/** @param {Choice} choice */
const settingsOf = (choice) => [strengthOf(choice) ?? [], systems[choice.problem.name].settings].flat();

/** @param {Problem} problem @returns {Choice} */
export function exampleOf(problem) {
  const { designs, challenge } = systems[problem.name];
  return { problem, designs: [...designs], challenge, values: {}, events: [] };
}

/** @param {Choice} choice @param {Setting} setting */
export const valueOf = ({ problem, values }, { name, inFile }) => values[name] ?? inFile(problem.file);

/** @param {Choice} choice @param {Setting} setting @param {number} value */
export function setValue({ problem, values }, { name, inFile }, value) {
  if (value === inFile(problem.file)) delete values[name];
  else values[name] = value;
}

/** The arguments of `--set`, in the order of the sliders. A URL has them without units. @param {Choice} choice */
const assignmentsOf = (choice, withUnits = true) =>
  settingsOf(choice)
    .filter(({ name }) => name in choice.values)
    .map(({ name, unit = '' }) => `${name}=${choice.values[name]}${withUnits ? unit : ''}`);

/** @param {Choice} choice @returns {CellRequest[]} */
export const cellsOf = (choice) =>
  choice.designs.map((design) => ({
    problem: choice.problem.name,
    design,
    ...(choice.events.length > 0 ? { at: choice.events.map(eventText) } : { challenge: choice.challenge }),
    set: assignmentsOf(choice),
  }));

/** The request that judges those cells that have a result. @param {CellRequest[]} cells @param {CellAnswer[]} answers */
export function comparisonOf(cells, answers) {
  const results = answers.flatMap(({ result }, side) => (result ? [[cells[side].design, { metrics: result.metrics, demand: result.demand }]] : []));
  return { ...cells[0], results: Object.fromEntries(results) };
}

/** The cells whose results the page has before it runs anything. @param {Problem[]} problems */
export const openingCells = (problems) => cellsOf(readFragment('', problems).choice);

/** @param {string} word */
const forShell = (word) => (/^[\w.=-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** The commands that run the two cells, and the whole scorecard. @param {Choice} choice */
export function commandsOf(choice) {
  const run = ['shardsim run', choice.problem.name];
  const designs = [...new Set(choice.designs)].map((name) => `--design ${forShell(name)}`);
  const settings = assignmentsOf(choice).map((text) => `--set ${text}`);
  // Without a stated seed, the command repeats a borderline cell under further seeds.
  const test = choice.events.length > 0 ? choice.events.map((e) => `--at ${forShell(eventText(e))}`) : ['--seeds 1', `--challenge ${forShell(choice.challenge)}`];
  return {
    cells: [...run, ...designs, ...test, ...settings].join(' '),
    scorecard: [...run, ...settings].join(' '),
  };
}

/** The end of the page's URL. @param {Choice} choice */
export function fragmentOf(choice) {
  const { problem, designs: [left, right], challenge, events, time_s } = choice;
  const names = new URLSearchParams({ problem: problem.name, left, right, ...(events.length === 0 && { challenge }) });
  for (const event of events) names.append('at', eventText(event));
  return [`#${names}`, ...assignmentsOf(choice, false), ...(time_s === undefined ? [] : [`time=${time_s}`])].join('&');
}

/**
 * The choice that a URL states. What it omits, or gets wrong, is that of the problem's example.
 * @param {string} fragment @param {Problem[]} problems @returns {{ choice: Choice, errors: string[] }}
 */
export function readFragment(fragment, problems) {
  const given = new URLSearchParams(fragment.replace(/^#/, ''));
  const name = given.get('problem') ?? 'kv_store';
  const problem = problems.find((p) => p.name === name);
  if (!problem) return { ...readFragment('', problems), errors: [`There is no problem ${quoted(name)}.`] };
  const choice = exampleOf(problem);
  const seen = new Set();
  // The challenge and the events decide which strength has a slider, so they are read first.
  const isFirst = (/** @type {string} */ key) => Number(key === 'challenge' || key === 'at');
  const parameters = [...given].sort(([a], [b]) => isFirst(b) - isFirst(a));
  const errors = parameters.map(([key, text]) => {
    if (key === 'at') return addEventFromText(choice.events, problem, text);
    if (seen.has(key)) return `${quoted(key)} is given twice.`;
    seen.add(key);
    return key === 'problem' ? '' : readParameter(choice, key, text);
  });
  return { choice, errors: errors.filter(Boolean) };
}

/** Applies one parameter of a URL, or says why not. @param {Choice} choice @param {string} key @param {string} text */
function readParameter(choice, key, text) {
  const { name, designs, challenges } = choice.problem;
  if (sides.includes(key)) {
    if (!designs.includes(text)) return `${name} has no design ${quoted(text)}.`;
    choice.designs[sides.indexOf(key)] = text;
    return '';
  }
  if (key === 'challenge') {
    if (!challenges.includes(text)) return `${name} has no challenge ${quoted(text)}.`;
    choice.challenge = text;
    return '';
  }
  if (key === 'time') {
    const wrong = objection({ title: 'Time', least: 0, step: 0.001, limit: 3600 }, text);
    if (!wrong) choice.time_s = Number(text);
    return wrong;
  }
  const setting = settingsOf(choice).find((s) => s.name === key);
  if (!setting) return `${name} has no slider ${quoted(key)}.`;
  const wrong = objection(setting, text);
  if (!wrong) setValue(choice, setting, Number(text));
  return wrong;
}
