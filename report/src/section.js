// Shows a question on the page: its decision record (record.js), and then the details.
import { figureElement } from './drawing.js';
import { element } from './element.js';
import { aboutFigure, figuresOf } from './figures.js';
import { factList, findingsElement } from './findings.js';
import { assumptionTables, recordOf, resultsTable } from './record.js';
import { failureTables, measurementTables } from './scorecard.js';
import { scorecardElement } from './scorecard_element.js';
import { limitsElement, shardingElement, todayElement } from './sharding.js';
import { hasSliders, slidersOf } from './sliders.js';
import { smallPrint, tableWithNote } from './table.js';
import { unbroken } from './units.js';

function expectations(section) {
  if (section.expect.length === 0) return null;
  const items = section.expect.map((v) =>
    element('li', { className: v.passed ? '' : 'failed' }, v.text),
  );
  const failed = section.expect.filter((v) => !v.passed).length;
  const title = failed
    ? `${failed} of ${items.length} expectations failed`
    : `Expectations: ${items.length} of ${items.length} passed`;
  return element(
    'details',
    { open: failed > 0 },
    element('summary', {}, title),
    element('ul', { className: 'expected' }, items),
  );
}

function warnings(texts) {
  if (texts.length === 0) return null;
  const items = texts.map((text) => element('li', {}, text));
  return element('details', { open: true }, element('summary', {}, 'Warnings'), element('ul', {}, items));
}

function published({ published: rows }) {
  if (!rows) return null; // the config repeats nobody's results
  return tableWithNote({
    caption: 'Published and simulated values',
    columns: [
      { title: 'metric', long: true },
      { title: 'published', number: true },
      { title: 'simulated', number: true },
      { title: 'tolerance' },
      { title: 'location in the source', long: true },
    ],
    rows: rows.map((r) => [r.what, r.published, r.measured, r.allowed, r.in]),
  });
}

const grid = (figures) =>
  element(
    'div',
    { className: 'figures' },
    figures.map((f) => f.made),
  );

/** Parts that are hidden at first. Their figures are drawn when the reader opens them. */
function folded(title, figures, ...parts) {
  const made = element(
    'details',
    { className: 'more', ontoggle: () => made.open && figures.forEach((f) => f.draw()) },
    element('summary', {}, title),
    figures.length > 0 && grid(figures),
    parts,
  );
  return made;
}

/** The elements of figures. Each explanation of how to read them is given only once. */
function figureElements(figures, section) {
  const read = new Set();
  return figures.map((figure) => {
    const note = read.has(figure.reading) ? figure.note : aboutFigure(figure);
    read.add(figure.reading);
    return figureElement(figure, section, note);
  });
}

/** What no figure can show since results lack it. */
function missing({ points }) {
  const all = [...new Set(points.flatMap((p) => p.missing ?? []))];
  if (all.length === 0) return null;
  const text = `The results lack the data for these charts: ${all.join(', ')}. Rerun them to add it.`;
  return element('p', { className: 'source' }, text);
}

/** The verdict, what supports it, and what the config's own answer adds. */
function answerOf({ verdicts, facts, authored }, failed) {
  return element(
    'div',
    { className: failed ? 'answer failed' : 'answer' },
    verdicts.map((line) => element('p', { className: verdicts.length > 2 ? 'verdict many' : 'verdict' }, unbroken(line))),
    factList(facts, 'facts'),
    authored && element('p', { className: 'authored' }, unbroken(authored)),
  );
}

/**
 * Builds the section of a question. `heading` is the HTML tag for the question, such as "h1". With
 * `brief`, the charts beyond the record's are folded away.
 */
export function sectionElement(section, { heading, brief = false }) {
  const failed = section.expect.some((v) => !v.passed);
  const sliders = hasSliders(section) && slidersOf(section);
  const all = sliders ? [] : figuresOf(section);
  const record = recordOf(section, all);
  // On the page, a scorecard is a table of buttons instead of its figure.
  const cards = section.scorecards ?? [];
  const scorecards = all.filter((f) => f.isScorecard).map((f, i) => scorecardElement(section, cards[i], f));
  const measurements = cards.flatMap(measurementTables).flatMap(tableWithNote);
  const failures = cards.flatMap(failureTables).flatMap(tableWithNote);
  const assumptions = assumptionTables(section).flatMap(tableWithNote);
  const figures = figureElements(all.filter((f) => !f.isScorecard), section);
  const opening = record.charts.filter((f) => !f.isScorecard).length;
  const [first, rest] = [figures.slice(0, opening), figures.slice(opening)];
  const opensWithChart = cards.length > 0 && record.charts[0]?.isOverview;
  const hasTables = !sliders && !record.charts[0]?.hasNumbers && record.tables.length > 0;
  const tables = hasTables ? [...record.tables.flatMap(tableWithNote), smallPrint(record.legend)] : [];
  const allResults =
    (hasTables || cards.length > 0) && !record.isComplete && tableWithNote(resultsTable(section, section.metrics, 'All results'));
  const areRelated = section.points.some((p) => p.placed); // drawings of placements explain each other
  const foldTitle = cards.length > 0 ? 'All designs in each challenge' : brief && !areRelated && 'More charts';
  const details = [
    measurements.length > 0 && folded('Latency, imbalance, storage and moves', [], measurements),
    failures.length > 0 && folded('Why designs fail', [], failures),
    assumptions.length > 0 && folded('Assumptions', [], assumptions),
    shardingElement(section),
    !brief && limitsElement(section),
    rest.length > 0 && (foldTitle ? folded(foldTitle, rest) : grid(rest)),
    allResults && folded('All results', [], allResults),
    !failed && expectations(section),
    missing(section),
  ].filter(Boolean);
  return {
    made: element(
      'section',
      { id: section.name },
      element(
        'div',
        { className: 'record' },
        record.question && element('p', { className: 'name' }, section.name),
        element(heading, {}, record.title),
        smallPrint(section.source),
        answerOf(record, failed || cards.some((card) => card.result === 'none_holds')),
        failed && expectations(section),
        opensWithChart && grid(first),
        cards.length > 0 && findingsElement(record.findings),
        scorecards.map((card) => card.made),
        factList(record.setup, 'facts setup'),
        warnings(record.warnings),
        todayElement(section),
        published(section),
        section.published && hasTables ? folded('Results', [], tables) : tables,
        cards.length === 0 && findingsElement(record.findings),
        sliders ? sliders.made : !opensWithChart && grid(first),
      ),
      details.length > 0 &&
        element(
          'div',
          { className: brief ? '' : 'details' },
          !brief && element('h2', { className: 'details-title' }, 'Details'),
          details,
        ),
      section.command && element('pre', { tabIndex: 0 }, element('code', {}, section.command)),
    ),
    figures: sliders ? [sliders] : [...scorecards, ...figures],
  };
}
