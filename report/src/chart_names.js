// @ts-check
// Names the files of charts so that no report overwrites the chart of another. A Markdown file owns
// a chart while it links to it. Such files are looked for beside the report, beside the chart, and
// where a comment in the chart says that its report is.
import { readFileSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, parse, relative, resolve } from 'node:path';
import { linkTarget } from './markdown.js';

const ownerComment = /<!-- chart of (\S+) -->(?=<\/svg>$)/;

/** A file's text; empty unless it is a readable, regular file. @param {string} path */
function textOfFile(path) {
  try {
    return statSync(path).isFile() ? readFileSync(path, 'utf8') : '';
  } catch {
    return '';
  }
}

/** @param {string} folder */
function markdownFilesIn(folder) {
  try {
    return readdirSync(folder).filter((name) => /\.(md|markdown)$/i.test(name)).map((name) => resolve(folder, name));
  } catch {
    return [];
  }
}

/** @param {string} path */
function canonical(path) {
  try {
    return realpathSync(path);
  } catch {
    return resolve(path);
  }
}

/** @param {string} report @param {string} chart */
function showsChart(report, chart) {
  const target = linkTarget(relative(dirname(report), chart));
  const text = textOfFile(report);
  return text.includes(`](${target})`) || text.includes(`](./${target})`);
}

/** @param {string} text */
const fileStem = (text) => text.replace(/[^\w.-]+/g, '_');

export class ChartNames {
  /** @param {string} folder of the charts @param {string} report the Markdown file; empty if there is none */
  constructor(folder, report) {
    this.folder = folder;
    this.report = report;
    /** @type {Set<string>} */
    this.taken = new Set();
  }

  /**
   * Without a report of its own, a command respects only the owner that a chart names: other
   * documents link to the files of --figures in order to be updated.
   * @param {string} chart
   */
  isOwnedByOther(chart) {
    const [, owner] = ownerComment.exec(textOfFile(chart)) ?? [];
    const candidates = [
      ...(owner && /^([^%]|%[0-9A-F]{2})+$/.test(owner) ? [resolve(this.folder, decodeURIComponent(owner))] : []),
      ...(this.report ? [dirname(resolve(this.report)), resolve(this.folder)].flatMap(markdownFilesIn) : []),
    ];
    const own = this.report && canonical(this.report);
    return candidates.some((file) => canonical(file) !== own && showsChart(file, chart));
  }

  /**
   * The file of a chart: its name without extension, and its text.
   * @param {string} stem the usual name @param {string} svg @param {boolean} isLinked from the report
   */
  fileOf(stem, svg, isLinked) {
    let usual = fileStem(stem);
    for (let i = 2; this.taken.has(usual); ++i) usual = `${fileStem(stem)}_${i}`;
    this.taken.add(usual);
    const pathOf = (/** @type {string} */ name) => resolve(join(this.folder, `${name}.svg`));
    const stored = textOfFile(pathOf(usual));
    if (!isLinked && stored.replace(ownerComment, '') === svg) return { name: usual, svg: stored };
    let name = usual;
    const other = this.report ? `${usual}_${fileStem(parse(this.report).name)}` : usual;
    for (let i = 1; (name !== usual && this.taken.has(name)) || this.isOwnedByOther(pathOf(name)); ++i) {
      name = i === 1 ? other : `${other}_${i}`;
    }
    this.taken.add(name);
    // XML forbids two hyphens in a comment.
    const owner = linkTarget(relative(this.folder, this.report)).replaceAll('-', '%2D');
    return { name, svg: isLinked ? svg.replace(/(?=<\/svg>$)/, () => `<!-- chart of ${owner} -->`) : svg };
  }
}
