/**
 * Starts the module that report/laboratory makes of the command's own sources. `compiled` is a
 * WebAssembly.Module. The page, its worker and tests in node use this function; the worker gets its
 * text, so it uses nothing from outside. Errors are thrown with the command's message, and end the instance.
 */
export function startModule(compiled) {
  let exported;
  let onProgress;
  const memory = () => new Uint8Array(exported.memory.buffer);
  // Addresses arrive as signed numbers.
  const textAt = (from) => {
    const bytes = memory().subarray(from >>> 0);
    return new TextDecoder().decode(bytes.subarray(0, bytes.indexOf(0)));
  };
  const write = (bytes) => {
    const at = exported.room(bytes.length + 1) >>> 0;
    if (at === 0) throw new Error('out of memory');
    memory().set(bytes, at);
    return [at, bytes.length];
  };
  const call = (name, value) => textAt(exported[name](...write(new TextEncoder().encode(JSON.stringify(value)))));
  const imported = {};
  for (const { module, name } of WebAssembly.Module.imports(compiled)) {
    imported[module] ??= {};
    imported[module][name] = () => {
      throw new Error(`this needs the command, since the page has no files or plug-ins (${name})`);
    };
  }
  // The environment is empty, and the clock stands still.
  const clear = (at, bytes) => memory().fill(0, at >>> 0, (at >>> 0) + bytes);
  Object.assign(imported.wasi_snapshot_preview1, {
    environ_sizes_get(count, size) {
      clear(count, 4);
      clear(size, 4);
      return 0;
    },
    clock_time_get(clock, precision, time) {
      clear(time, 8);
      return 0;
    },
  });
  imported.page.progress = (simulated_s, duration_s, requests, events) =>
    onProgress?.({ simulated_s, duration_s, requests, events });
  imported.page.fail = (text) => {
    throw new Error(textAt(text));
  };
  exported = new WebAssembly.Instance(compiled, imported).exports;
  exported._initialize();
  return {
    /** The placement strategies: { name, summary }. */
    strategies: () => JSON.parse(textAt(exported.strategies())).strategies,
    /** Takes the bytes of a list of keys, which settings call the file "-". */
    takeKeys: (bytes) => exported.take_keys(...write(bytes)),
    /**
     * Runs the study of placements with the settings that a config has in its section `lab`, and
     * returns the metrics as JSON.
     */
    run: (settings) => call('run', settings),
    /** For each strategy of the last run, if all requests were reads: { shares, hot_shares, max_over_mean, amplification }. */
    saltedReads: () => JSON.parse(textAt(exported.salted_reads())),
    /** How the last run has read the list of keys: "weights beside the keys, 2 lines, 2 keys". */
    howRead: () => textAt(exported.how_read()).replace(/^-: /, ''),
    /** The design problems: { name, question, designs, challenges, file }, with lists of names and the config. */
    problems: () => JSON.parse(textAt(exported.problems())),
    /**
     * Checks a cell, { problem, design, challenge, set }, where `set` lists arguments of --set; a timeline has those of
     * --at in `at`, and no challenge. Returns its `config`
     * for `shardsim run`, its `nodes`, its planned `duration_s`, and a pilot run's estimate of `requests` and `events`.
     */
    planCell: (cell) => JSON.parse(call('plan_cell', cell)),
    /**
     * Runs a cell. `progress` gets { simulated_s, duration_s, requests, events }, and may throw to stop it. Returns
     * - `metrics` and `demand`: the command's JSON texts; `events`; `warnings`;
     * - for a challenge, `replay`: the names of the `zones` and each node's `zone`; for each frame its `end_s`, each node's `cpu` in
     *   percent, and a `state` with a letter per node: u(p), d(own) or a(bsent). It includes a challenge's extra time.
     */
    runCell(cell, progress) {
      onProgress = progress;
      return JSON.parse(call('run_cell', cell));
    },
    /** Judges a cell without its design, with the `results` of runCell() by design. See Comparison in problem_types.js. */
    compareCells: (request) => JSON.parse(call('compare_cells', request)),
  };
}
