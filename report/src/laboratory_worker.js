// Runs the module beside the page, which so goes on while many keys are counted.
import { startModule } from './laboratory_module.js';

/** What the worker does. It gets this text alone, and that of startModule(). */
function serve(start) {
  let compiled;
  let keys;
  let started;
  onmessage = async ({ data }) => {
    if (data.packed) {
      const unpacked = new Blob([data.packed]).stream().pipeThrough(new DecompressionStream('gzip'));
      // A promise, since the first request may come before it is kept.
      compiled = new Response(unpacked).arrayBuffer().then((bytes) => WebAssembly.compile(bytes));
    }
    if ('keys' in data) {
      keys = data.keys;
      started = null;
    }
    if (!data.runs) return;
    try {
      if (!started) {
        started = start(await compiled);
        if (keys) started.takeKeys(keys);
      }
      postMessage({ answers: data.runs.map((settings) => started.run(settings)), read: started.howRead() });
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
 * Starts a worker. `packed` has the bytes of the module, compressed. ask(runs) gives each list of
 * settings to the module, and `answered` gets { answers, read } or { error }; `read`
 * says how the reader's own keys were read. Of several requests that come
 * while the worker is busy, the last one counts. After `patience` ms the worker is given up for it.
 */
export function workerOf(packed, answered) {
  const patience = 400;
  const code = URL.createObjectURL(new Blob([`(${serve})(${startModule})`], { type: 'text/javascript' }));
  let worker;
  let keys = null;
  let begun = 0; // when the request began that is under way; 0 if none is
  let next = null;
  let timer;
  const begin = () => {
    worker = new Worker(code);
    worker.postMessage({ packed });
    if (keys) worker.postMessage({ keys });
    worker.onmessage = ({ data }) => {
      begun = 0;
      if (next) send();
      else answered(data);
    };
    worker.onerror = (event) => {
      begun = 0;
      answered({ error: `The laboratory can't run here: ${event.message ?? 'the browser blocked it'}.` });
    };
  };
  const send = () => {
    clearTimeout(timer);
    begun = performance.now();
    worker.postMessage({ runs: next });
    next = null;
  };
  const giveUp = () => {
    if (!next || !begun) return;
    worker.terminate();
    begin();
    send();
  };
  begin();
  return {
    ask(runs) {
      next = runs;
      if (!begun) return send();
      clearTimeout(timer);
      timer = setTimeout(giveUp, Math.max(0, begun + patience - performance.now()));
    },
    takeKeys(bytes) {
      keys = bytes;
      worker.postMessage({ keys });
    },
  };
}
