// Writes numbers with their units. A metric's `dimension` is a key of `steps`; see
// sim/metrics/metric_unit.h.

const steps = {
  microseconds: [
    ['µs', 1],
    ['ms', 1e3],
    ['s', 1e6],
  ],
  seconds: [
    ['µs', 1e-6],
    ['ms', 1e-3],
    ['s', 1],
  ],
  bytes: [
    ['B', 1],
    ['KiB', 2 ** 10],
    ['MiB', 2 ** 20],
    ['GiB', 2 ** 30],
    ['TiB', 2 ** 40],
  ],
  per_s: [['per s', 1]],
  ops_per_s: [['ops/s', 1]],
  share: [['%', 0.01]],
  imbalance: [['', 1]],
  number: [['', 1]],
};

/** The unit in which the time of a run is easy to read, with its size in seconds. */
export function clockOf(end_s) {
  if (end_s > 3 * 3600) return { unit: 'h', size: 3600 };
  return end_s > 900 ? { unit: 'min', size: 60 } : { unit: 's', size: 1 };
}

/**
 * The unit that is easiest to read for a metric whose largest value is `most`, and the factor that
 * converts values to it.
 */
export function unitOf(dimension, most) {
  const units = steps[dimension ?? 'number'];
  const [unit, size] = units.filter(([, size]) => most >= size).at(-1) ?? units[0];
  return { unit, factor: 1 / size };
}

/**
 * A metric's label in the terminal: "get p99". Some metrics have only a phrase, "p99 latency of
 * get", or a name: "feed: delivery lag p99".
 */
export function labelOf({ label, phrase }) {
  const plain = (step) => step.replace(/_(us|s|per_s)$/, '').replaceAll('_', ' ');
  const [family, ...steps] = phrase.split('.');
  const named = steps
    .filter((step, i) => !/^\d+$/.test(step) && !/^\d+$/.test(steps[i + 1])) // leaves out the index of a list's entry, and the name of the list
    .map(plain);
  return (
    label ??
    (phrase.includes(' ')
      ? phrase.replace(/^the /, '')
      : [plain(family), named.join(' ')].filter(Boolean).join(': '))
  );
}

/** The label as a title: "Max throughput". Percentiles and names of operations keep their case. */
export function titleOf(metric) {
  const label = labelOf(metric);
  const [, operation] = /^\/metrics\/ops\/([^/]+)/.exec(metric.pointer) ?? [];
  const keepsCase = /^(p\d|\S*_)/.test(label) || (operation && label.startsWith(operation.split('~')[0]));
  return keepsCase ? label : label[0].toUpperCase() + label.slice(1);
}

/** A sentence that spells out a metric's label; empty unless it adds at least two words. */
export function meaningOf({ label, phrase }) {
  if (!label || !phrase.startsWith('the ')) return '';
  const known = ['the', 'of', 'number', ...label.split(' ')];
  const added = phrase.split(' ').filter((word) => !known.includes(word));
  return added.length < 2 ? '' : `T${phrase.slice(1)}.`;
}

/** Says which way is better, if the section is ranked by this metric. */
export function directionOf({ pointer, more_is_better }, { ranking }) {
  if (pointer !== ranking?.metric || ranking.groups?.every((g) => g.result === 'none')) return '';
  return (ranking.higher_is_better ?? more_is_better) ? 'Higher is better.' : 'Lower is better.';
}

// Names of settings that say little without the section in which they are.
const vague = ['at', 'by', 'count', 'into', 'rate', 'scheme', 'size', 'weight'];

/**
 * What a setting is called in a figure: "virtual nodes", "keys count", "virtual nodes of strategy 1".
 */
export function wordsOf({ pointer, title }) {
  if (pointer === '/challenge/name') return 'challenge';
  const plain = (name) => name.replaceAll('_', ' ');
  const [, index, ofStrategy] = /^(\d+)\.(.*)$/.exec(title) ?? [];
  if (index && pointer.includes('/strategies/')) {
    return `${plain(ofStrategy)} of strategy ${Number(index) + 1}`;
  }
  const sections = pointer
    .split('/')
    .slice(1, -1)
    .filter((step) => !/^\d+$/.test(step));
  const vaguely = vague.includes(title) && sections.length > 0 && sections.at(-1) !== 'lab';
  return plain(vaguely ? `${sections.at(-1)} ${title}` : title.replaceAll('.', ' '));
}

/** Round numbers for a logarithmic axis from `least` to `most`. */
export function logTicks(least, most) {
  if (most < 3 * least) {
    const step = 10 ** Math.floor(Math.log10(most - least || most));
    const steps = [step / 5, step / 2, step, 2 * step, 5 * step];
    const size = steps.find((s) => (most - least) / s <= 5) ?? step;
    const first = Math.ceil(least / size);
    return Array.from({ length: Math.floor(most / size) - first + 1 }, (_, i) =>
      Number(((first + i) * size).toPrecision(6)),
    );
  }
  const digits = most < 8 * least ? [1, 1.5, 2, 3, 4, 5, 7] : most < 1000 * least ? [1, 2, 5] : [1];
  const ticks = [];
  for (let power = Math.floor(Math.log10(least)); power <= Math.log10(most); ++power) {
    for (const digit of digits) ticks.push(Number(`${digit}e${power}`));
  }
  return ticks.filter((t) => t >= least * 0.95 && t <= most * 1.05);
}

/**
 * Converts a number in the data. JSON has no infinite numbers, so these are texts, and null means
 * unknown.
 */
export function numberOf(value) {
  if (value === null || value === undefined) return NaN;
  return value === 'Infinity' ? Infinity : Number(value);
}

/** Writes a number with three significant digits, for sentences and tooltips. */
export function readable(value, unit = '') {
  if (!Number.isFinite(value)) return value > 0 ? 'unbounded' : 'unknown';
  const text =
    value === 0
      ? '0'
      : Number(value.toPrecision(3)).toLocaleString('en', { maximumSignificantDigits: 3 });
  return unit ? `${text} ${unit}` : text;
}

/** A text whose intervals, such as "385 ± 70", and units are not broken into two lines. */
export const unbroken = (text) =>
  text?.replaceAll(' ± ', '\u00a0±\u00a0').replace(/(?<=\d[kMG]?) (?=ops\/s|[KMGT]iB)/g, '\u00a0');

/** Writes a point's value of a metric, with its letters; "-" if it was not measured. */
export function textOf(figure) {
  if (!figure) return '-';
  return figure.value === null ? figure.text : `${figure.text} ${figure.letters}`.trim();
}
