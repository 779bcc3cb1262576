// @ts-check
// Runs the two cells that the page compares, each in a worker of its own, has them judged, and remembers recent answers.
/** @import { CellAnswer, CellRequest, Comparison, StoredProblems } from './problem_types.js' */
import { canRun, workerOf } from './laboratory_worker.js';
import { comparisonOf, sides } from './problem_choice.js';

/** The largest runs. These are counts and not times, so that a link shows the same on every machine. */
const maxEvents = { challenge: 1e7, timeline: 4e7 };
const maxRemembered = 40;

/** @typedef {{ progressed: (done: number) => void, finished: (answers: CellAnswer[], comparison: Comparison) => void }} Listener */

/** @param {StoredProblems} stored */
export function cellRunner({ packed, opening, openingComparison }) {
  /** @type {Map<string, CellAnswer>} */
  const remembered = new Map(opening.map(({ cell, ...answer }) => [JSON.stringify(cell), answer]));
  /** The last comparison, which has no `answer` while the first worker makes it. @type {{ key: string, answer?: Comparison }} */
  let compared = { key: JSON.stringify(opening.map(({ cell }) => cell)), answer: openingComparison };
  /** @type {CellRequest[]} */
  let wanted = [];
  /** @type {{ key: string, done: number, isAsked?: boolean, answer?: CellAnswer }[]} */
  let runs = [];
  /** @type {Listener} */
  let listener;
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let timer;

  const report = () => {
    const answers = runs.flatMap(({ answer }) => answer ?? []);
    const key = JSON.stringify(wanted);
    if (answers.length === runs.length && compared.key !== key) {
      const canCompare = workers.length > 0 && answers.some(({ result }) => result);
      compared = { key, answer: canCompare ? undefined : {} };
      if (canCompare) workers[0].ask({ compare: comparisonOf(wanted, answers) });
    }
    if (answers.length === runs.length && compared.answer) listener.finished(answers, compared.answer);
    else listener.progressed(runs.reduce((sum, { answer, done }) => sum + (answer ? 1 : done), 0) / runs.length);
  };
  const cancelComparison = () => {
    if (compared.answer) return;
    workers[0].cancel();
    compared = { key: '', answer: {} };
  };
  const workers = (canRun() ? sides : []).map((_, side) =>
    workerOf(
      packed,
      (/** @type {CellAnswer & Comparison} */ answer) => {
        if (side === 0 && !compared.answer) {
          compared.answer = answer;
          return report();
        }
        // A worker that the browser blocks says so without being asked.
        if (!runs[side] || runs[side].answer) return;
        runs[side].answer = answer;
        if (!answer.error) remembered.set(runs[side].key, answer);
        if (remembered.size > maxRemembered) remembered.delete([...remembered.keys()][0]);
        report();
      },
      (/** @type {number} */ done) => {
        runs[side].done = done;
        report();
      },
    ),
  );
  /** @param {CellRequest} cell @param {number} side */
  const replace = (cell, side) => {
    const key = JSON.stringify(cell);
    if (runs[side]?.key === key) return;
    workers[side]?.cancel();
    const refusal = canRun() ? undefined : { error: 'This run needs WebAssembly.' };
    runs[side] = { key, done: 0, answer: remembered.get(key) ?? refusal };
  };
  /** @param {CellRequest} cell @param {number} side */
  const ask = (cell, side) => {
    if (runs[side].answer || runs[side].isAsked) return;
    runs[side].isAsked = true;
    workers[side].ask({ cell, maxEvents: cell.at ? maxEvents.timeline : maxEvents.challenge });
  };
  return {
    cancel() {
      clearTimeout(timer);
      cancelComparison();
      for (const worker of workers) worker.cancel();
      runs = [];
    },
    /** Starts these runs, and cancels any others. @param {CellRequest[]} cells @param {Listener} to */
    run(cells, to, delay_ms = 0) {
      listener = to;
      wanted = cells;
      cancelComparison();
      cells.forEach(replace);
      clearTimeout(timer);
      timer = setTimeout(() => cells.forEach(ask), delay_ms);
      report();
    },
  };
}
