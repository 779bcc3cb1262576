// Packs the module for the page: node pack.js MODULE FILE
// The file is JSON with the compressed module and the results that the laboratory opens on, which a browser without
// WebAssembly shows too, and the notices of the module's libraries.
import { execFileSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { first, runsOf } from '../src/laboratory_settings.js';
import { startModule } from '../src/laboratory_module.js';
import { comparisonOf, openingCells } from '../src/problem_choice.js';

const [from, to] = process.argv.slice(2);
const bytes = await readFile(from);
const module = startModule(await WebAssembly.compile(bytes));
const problems = module.problems();
const opening = openingCells(problems).map((cell) => ({ cell, plan: module.planCell(cell), result: module.runCell(cell) }));
const [now, changed] = runsOf(first);
const [answer, saltedReads] = [module.run(now), module.saltedReads()];
const laboratory = {
  strategies: module.strategies(),
  answers: [answer, module.run(changed)],
  saltedReads,
  problems,
  opening,
  openingComparison: module.compareCells(comparisonOf(openingCells(problems), opening)),
  packed: gzipSync(bytes, { level: 9 }).toString('base64'),
  notices: execFileSync(fileURLToPath(new URL('../../cmake/write_notices', import.meta.url)), ['laboratory'], { encoding: 'utf8' }),
};
await writeFile(to, JSON.stringify(laboratory).replaceAll('<', '\\u003c'));
