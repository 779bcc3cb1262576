/**
 * Starts the module that report/laboratory makes of the command's own sources. `compiled` is a
 * WebAssembly.Module. The page, its worker and tests in node use this function; the worker gets its
 * text, so it uses nothing from outside.
 */
export function startModule(compiled) {
  let exported;
  const memory = () => new Uint8Array(exported.memory.buffer);
  const textAt = (from) => {
    const bytes = memory();
    return new TextDecoder().decode(bytes.subarray(from, bytes.indexOf(0, from)));
  };
  const write = (bytes) => {
    const at = exported.room(bytes.length + 1);
    if (at === 0) throw new Error('out of memory');
    memory().set(bytes, at);
    return [at, bytes.length];
  };
  const imported = {};
  for (const { module, name } of WebAssembly.Module.imports(compiled)) {
    imported[module] ??= {};
    // The libraries ask for an environment, which is empty, and for files, which nobody opens.
    imported[module][name] = () => 0;
  }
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
     * returns the metrics as JSON. After an error the module is of no use.
     */
    run: (settings) => textAt(exported.run(...write(new TextEncoder().encode(JSON.stringify(settings))))),
    /** How the last run has read the list of keys: "weights beside the keys, 2 lines, 2 keys". */
    howRead: () => textAt(exported.how_read()).replace(/^-: /, ''),
  };
}
