// Runs the module beside the page, which so goes on while keys are counted or a cluster is simulated.
import { startModule } from './laboratory_module.js';

/** What the worker does. It gets this text alone, and that of startModule(). */
function serve(start) {
  let compiled;
  let keys;
  let started;
  const runCell = ({ cell, maxEvents }) => {
    const plan = started.planCell(cell);
    let isTooLong = plan.events > maxEvents;
    let reported = -1;
    const progress = ({ simulated_s, duration_s, events }) => {
      const done = Math.min(1, simulated_s / duration_s);
      isTooLong = events > maxEvents; // the plan misses the retries of an overload
      if (isTooLong) throw new Error('too long');
      if (done < reported + 0.02) return;
      reported = done;
      postMessage({ done });
    };
    try {
      if (!isTooLong) return { plan, result: started.runCell(cell, progress) };
    } catch (error) {
      if (!isTooLong) throw error;
      started = null;
    }
    return { plan, isTooLong };
  };
  const runPlacements = ({ runs: [now, changed] }) => {
    const [first, saltedReads] = [started.run(now), started.saltedReads()];
    return { answers: [first, started.run(changed)], saltedReads, read: started.howRead() };
  };
  onmessage = async ({ data }) => {
    if (data.packed) {
      const text = atob(data.packed);
      const packed = new Uint8Array(text.length).map((_, i) => text.charCodeAt(i));
      const unpacked = new Blob([packed]).stream().pipeThrough(new DecompressionStream('gzip'));
      // A promise, since the first request may come before it is kept.
      compiled = new Response(unpacked).arrayBuffer().then((bytes) => WebAssembly.compile(bytes));
    }
    if ('keys' in data) {
      keys = data.keys;
      started = null;
    }
    if (!data.runs && !data.cell && !data.compare) return;
    try {
      if (!started) {
        started = start(await compiled);
        if (keys) started.takeKeys(keys);
      }
      postMessage(data.cell ? runCell(data) : data.compare ? started.compareCells(data.compare) : runPlacements(data));
    } catch (error) {
      started = null;
      // WebAssembly has an error of its own where memory ends.
      const ended = error instanceof WebAssembly.RuntimeError || error instanceof RangeError;
      postMessage({ error: ended ? 'The page ran out of memory.' : error.message });
    }
  };
}

export const canRun = () =>
  typeof WebAssembly === 'object' && typeof Worker === 'function' && typeof DecompressionStream === 'function';

/**
 * Starts a worker. `packed` is the module, compressed and in base64. `answered` gets { error }, or else:
 * - for ask({ runs }), with lists of placement settings: { answers, saltedReads, read }, which says how the reader's keys were read;
 * - for ask({ cell, maxEvents }): a CellAnswer, while `progressed` gets the share of the run that is done;
 * - for ask({ compare }): a Comparison.
 * A request cancels the one before it, which is then never answered. A new worker has to compile the module again,
 * so a busy one is terminated only once its request has taken `patience` ms.
 */
export function workerOf(packed, answered, progressed) {
  const patience = 400;
  const code = URL.createObjectURL(new Blob([`(${serve})(${startModule})`], { type: 'text/javascript' }));
  let worker;
  let keys = null;
  let begun = 0; // when the request began that is under way; 0 if none is
  let isCanceled = false; // that request
  let next = null;
  let timer;
  const begin = () => {
    worker = new Worker(code);
    worker.postMessage({ packed });
    if (keys) worker.postMessage({ keys });
    worker.onmessage = ({ data }) => {
      if ('done' in data) return isCanceled || progressed(data.done);
      const isWanted = !isCanceled;
      sendNext();
      if (isWanted) answered(data);
    };
    worker.onerror = (event) => {
      stop();
      next = null;
      sendNext();
      answered({ error: `The laboratory can't run here: ${event.message ?? 'the browser blocked it'}.` });
    };
  };
  const stop = () => {
    worker.terminate();
    worker = worker.onmessage = worker.onerror = null;
  };
  const sendNext = () => {
    clearTimeout(timer);
    isCanceled = false;
    begun = 0;
    if (!next) return;
    if (!worker) begin();
    begun = performance.now();
    worker.postMessage(next);
    next = null;
  };
  const giveUp = () => {
    stop();
    sendNext();
  };
  const ask = (request) => {
    next = request;
    if (!begun) return sendNext();
    isCanceled = true;
    clearTimeout(timer);
    timer = setTimeout(giveUp, Math.max(0, begun + patience - performance.now()));
  };
  // Copying the module to a worker would delay the stored first answer.
  setTimeout(() => worker || begin());
  return {
    ask,
    cancel: () => ask(null),
    takeKeys(bytes) {
      keys = bytes;
      worker?.postMessage({ keys });
    },
  };
}
