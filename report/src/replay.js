// @ts-check
// Replays two runs side by side: a time slider, the load of every node at that time, and the timelines.
/** @import { CellResult, Replay } from './problem_types.js' */
/** @import { Mark } from './types.js' */
import { theme } from './drawing.js';
import { element } from './element.js';
import { hotPercent, latencyAxis, rateAxis, stepChart, zoneBars } from './replay_charts.js';
import { elementOf, sheet } from './svg.js';
import { timelineRows } from './timeline.js';
import { readable, unitOf } from './units.js';

/**
 * @typedef {{ start_s: number, window_start_s: number, window_end_s: number,
 *   bounds: { metric: string, limit: number }[] }} Challenge
 * @typedef {{ name: string, replay: Replay, challenge: Challenge, rows: Record<string, number>[] }} Run
 * @typedef {{ value: string, words: string, chart: Mark }} Panel
 */

const playTime_ms = 5000; // of a whole run
const rounding_s = 1e-6;

/** @param {number} us */
function latencyText(us) {
  const { unit, factor } = unitOf('microseconds', us);
  return readable(us * factor, unit);
}

/** @type {{ field: string, words: string, text: (value: number) => string }[]} */
const timelines = [
  { field: 'p99_us', words: 'p99 latency', text: latencyText },
  { field: 'failed_per_s', words: 'errors/s', text: readable },
  { field: 'moved_mb_per_s', words: 'MB/s of data moved', text: readable },
];

/** The first frame that reaches a time, or else the last. @param {number[]} ends @param {number} time_s */
const frameAt = (ends, time_s) => Math.min(ends.length - 1, ends.filter((end) => end < time_s - rounding_s).length);

/** @param {Challenge} challenge @param {number} time_s */
function phaseAt({ start_s, window_start_s }, time_s) {
  if (time_s <= start_s + rounding_s) return 'warm-up';
  return time_s <= window_start_s + rounding_s ? 'adapt' : 'window';
}

/** A hopeless run stops before its window ends. @param {Run} run @param {number} time_s */
const hasStopped = ({ challenge }, time_s) => time_s > challenge.window_end_s + rounding_s;

/** @param {Run} run @param {number} time_s @param {number} width @returns {Panel} */
function nodesPanel(run, time_s, width) {
  const { replay, challenge } = run;
  const frame = frameAt(replay.end_s, Math.min(time_s, challenge.window_end_s));
  const down = [...replay.state[frame]].filter((state) => state === 'd').length;
  const words = [
    'max CPU',
    down > 0 && `${down} down`,
    hasStopped(run, time_s) && `stopped early, at ${readable(challenge.window_end_s, 's')}`,
  ];
  return {
    value: `${Math.max(...replay.cpu[frame])}%`,
    words: words.filter(Boolean).join('; '),
    chart: zoneBars(replay, frame, { width, theme: theme() }),
  };
}

/**
 * @param {(typeof timelines)[number]} timeline @param {Run} run @param {Run[]} all share the axes
 * @param {number} time_s @param {number} width @returns {Panel}
 */
function timelinePanel({ field, words, text }, run, all, time_s, width) {
  const { rows, challenge } = run;
  const steps = rows.map((row, i) => ({ from_s: row.start_s, to_s: rows[i + 1]?.start_s ?? challenge.window_end_s, value: row[field] }));
  const values = all.flatMap((other) => other.rows.map((row) => row[field]));
  const slo = challenge.bounds.find(({ metric }) => metric === '/metrics/requests/latency_us/p99')?.limit;
  const axis = field === 'p99_us' ? latencyAxis(values, slo, text) : rateAxis(values);
  const end_s = Math.max(...all.map((other) => other.challenge.window_end_s));
  const { value } = steps[frameAt(steps.map((step) => step.to_s), time_s)];
  return {
    value: hasStopped(run, time_s) || Number.isNaN(value) ? '–' : text(value),
    words,
    chart: stepChart({ steps, axis, challenge, end_s, time_s, namesPhases: field === timelines[0].field }, { width, theme: theme() }),
  };
}

/** A screen reader gets the caption, which follows the time slider. @param {Run} run @param {Panel} panel */
function panelElement({ name }, { value, words, chart }) {
  const svg = elementOf(sheet(theme(), chart));
  svg.setAttribute('aria-hidden', 'true');
  const caption = element('p', {}, element('span', { className: 'unseen' }, `${name}: `), element('strong', {}, value), ` ${words}`);
  return element('div', {}, caption, svg);
}

/** @param {{ name: string, result: CellResult }} design @returns {Run} */
function runOf({ name, result }) {
  const metrics = JSON.parse(result.metrics);
  return { name, replay: /** @type {Replay} */ (result.replay), challenge: metrics.challenge, rows: timelineRows(metrics) };
}

/** @param {(time_s: number) => void} moved gets each time at which the reader stops the replay */
export function replayView(moved) {
  /** @type {(Run | undefined)[]} */
  let sides = [];
  /** @type {Run[]} */
  let runs = [];
  /** @type {number[]} the positions of the slider */
  let times = [];
  /** @type {ReturnType<typeof setInterval> | undefined} */
  let player;
  let isUntouched = true; // the replay still stands where it opened, in the middle of the window
  const now = () => times[slider.valueAsNumber];

  const draw = () => {
    if (nodes.clientWidth === 0) return;
    const width = (nodes.clientWidth - parseFloat(getComputedStyle(nodes).columnGap)) / 2;
    const row = (/** @type {(run: Run) => Panel} */ panelOf) => sides.map((run) => (run ? panelElement(run, panelOf(run)) : element('div')));
    clock.textContent = slider.ariaValueText = `${now().toFixed(2)} s, ${phaseAt(runs[0].challenge, now())}`;
    nodes.replaceChildren(...row((run) => nodesPanel(run, now(), width)));
    charts.replaceChildren(...timelines.flatMap((timeline) => row((run) => timelinePanel(timeline, run, runs, now(), width))));
  };
  const pause = () => {
    clearInterval(player);
    player = undefined;
    button.textContent = 'Play';
  };
  const stop = () => {
    pause();
    isUntouched = false;
    moved(Math.floor(now() * 1e3) / 1e3);
  };
  const play = () => {
    if (isUntouched || slider.value === slider.max) slider.valueAsNumber = 0;
    button.textContent = 'Pause';
    draw();
    player = setInterval(() => {
      slider.stepUp();
      draw();
      if (slider.value === slider.max) stop();
    }, playTime_ms / times.length);
  };

  /** @type {HTMLInputElement} */
  const slider = element('input', { type: 'range', min: 0, ariaLabel: 'Simulated time', onpointerdown: pause, oninput: draw, onchange: stop });
  /** @type {HTMLElement} */
  const button = element('button', { type: 'button', onclick: () => (player ? stop() : play()) }, 'Play');
  const clock = element('span');
  const [nodes, charts] = ['nodes', 'timelines'].map((name) => element('div', { className: `compared ${name}` }));
  const made = element(
    'div',
    { className: 'replay', hidden: true },
    element('div', { className: 'player' }, button, slider, clock),
    nodes,
    element('p', { className: 'source' }, `Each bar is a node’s CPU utilization. ▼ marks ${hotPercent}% or more, and a cross marks a node that is down.`),
    charts,
    element(
      'p',
      { className: 'source' },
      'The challenge starts at the dashed line, and a design must hold in the shaded window. Requests count where they start. ',
      'The p99 is unbounded (∞) where more than 1% of them fail or get no answer.',
    ),
  );
  return {
    made,
    draw,
    pause,
    /** @param {({ name: string, result: CellResult } | undefined)[]} designs @param {number} [time_s] */
    show(designs, time_s) {
      pause();
      sides = designs.map((design) => design && runOf(design));
      runs = sides.flatMap((run) => run ?? []);
      made.hidden = runs.length === 0;
      if (made.hidden) return;
      const longest = runs.reduce((a, b) => (b.challenge.window_end_s > a.challenge.window_end_s ? b : a));
      times = longest.replay.end_s.filter((end_s) => !hasStopped(longest, end_s));
      slider.max = String(times.length - 1);
      isUntouched = time_s === undefined;
      const middles = runs.map(({ challenge }) => (challenge.window_start_s + challenge.window_end_s) / 2);
      slider.valueAsNumber = frameAt(times, time_s ?? Math.min(...middles));
      draw();
    },
  };
}
