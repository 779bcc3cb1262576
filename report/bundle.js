// Bundles the page, with its style and all libraries, and the program that draws figures as files:
// node bundle.js FOLDER
import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import { build } from 'esbuild';

const folder = process.argv[2];
const packages = new Set(); // the folders of npm packages that are in the bundles

async function bundled(entry, options) {
  const { outputFiles, metafile } = await build({
    entryPoints: [entry],
    bundle: true,
    minify: true,
    write: false,
    metafile: true,
    ...options,
  });
  for (const input of Object.keys(metafile.inputs)) {
    const from = input.match(/^.*node_modules\/(@[^/]+\/)?[^/]+/);
    if (from) packages.add(from[0]);
  }
  return outputFiles[0].text;
}

/** The licences of these packages, which ask to be passed on with them. */
async function licences() {
  const texts = [...packages].sort().map(async (from) => {
    const file = (await readdir(from)).find((name) => /^licen[cs]e/i.test(name));
    const text = await readFile(`${from}/${file ?? 'package.json'}`, 'utf8');
    return `${from.replace(/^.*node_modules\//, '')}\n\n${text.trim()}\n`;
  });
  return (await Promise.all(texts)).join(`\n${'-'.repeat(80)}\n`);
}

/** Whole or not at all: a report may be made at the same time. */
async function write(name, text) {
  await writeFile(`${folder}/${name}.part`, text);
  await rename(`${folder}/${name}.part`, `${folder}/${name}`);
}

const figures = await bundled('src/files.js', {
  platform: 'node',
  target: 'node26',
  format: 'esm',
  external: ['canvas'],
});
const script = await bundled('src/page.js', { target: 'es2021', format: 'iife' });
const style = await bundled('src/page.css', {});
const page = await readFile('src/page.html', 'utf8');
const notices = await licences();
await write('licences.txt', notices);
await write('figures.mjs', figures);
await write(
  'page.html',
  page
    .replace('{{notices}}', () => notices.replaceAll(/--!?>/g, '- >'))
    .replace('{{style}}', () => style)
    .replace('{{script}}', () => script),
);
