// The atlas: a page for each system, with a section for each question, and a first page with pictures,
// links to all questions, and a box to search them.
import { figureElement } from './drawing.js';
import { element } from './element.js';
import { aboutFigure, figuresOf } from './figures.js';
import { publishedFigures, publishedSummary } from './published.js';
import { sectionElement } from './section.js';
import { unbroken } from './units.js';

const sentence = (text) => text && text[0].toUpperCase() + text.slice(1);

/** What the files are called into which figures of a whole page are saved. */
const nameOf = (file) => file.replace(/\.html$/, '');

const anchor = (question) => `#${encodeURIComponent(question.name)}`;

function navigation(site, file) {
  const link = (to, title) =>
    element('a', { href: to, ariaCurrent: to === file ? 'page' : null }, title);
  return element(
    'nav',
    { className: 'site', ariaLabel: 'Pages' },
    link('index.html', 'Atlas'),
    site.map((page) => link(page.file, page.title)),
    link('laboratory.html', 'Laboratory'),
  );
}

const contents = (questions, file = '') =>
  element(
    'ul',
    { className: 'contents' },
    questions.map((q) =>
      element('li', {}, element('a', { href: file + anchor(q) }, q.question || q.name)),
    ),
  );

const words = (text) => text.toLowerCase().split(/\s+/).filter(Boolean);

/**
 * A box that finds questions by words in them, in their answers or in their configs' names. What it
 * finds stands in place of `rest`.
 */
function search(site, rest) {
  const all = site.flatMap((page) =>
    page.questions.map((q) => ({
      made: element(
        'li',
        {},
        element('a', { href: page.file + anchor(q) }, q.question || q.name),
        element('p', { className: 'source' }, unbroken(q.answer)),
      ),
      text: `${page.title} ${q.name.replaceAll('_', ' ')} ${q.name} ${q.question} ${q.answer}`.toLowerCase(),
    })),
  );
  const found = element('ul', { className: 'contents found' });
  const said = element('p', { className: 'source', role: 'status' });
  const results = element('div', { hidden: true }, said, found);
  const look = () => {
    const wanted = words(box.value);
    const hits = all.filter(({ text }) => wanted.every((word) => text.includes(word)));
    rest.hidden = wanted.length > 0;
    results.hidden = wanted.length === 0;
    said.textContent =
      hits.length === 0 ? 'No question matches all these words.' : `${hits.length} questions`;
    found.replaceChildren(...(wanted.length > 0 ? hits.map((hit) => hit.made) : []));
  };
  const box = element('input', {
    type: 'search',
    placeholder: 'Search: hot key, crash …',
    ariaLabel: 'Search the questions',
    oninput: look,
  });
  return { box, results };
}

/** The section without the letters that tell points apart, which need an explanation. */
const withoutLetters = (section) => ({
  ...section,
  points: section.points.map((p) => ({
    ...p,
    metrics: Object.fromEntries(
      Object.entries(p.metrics).map(([pointer, figure]) => [pointer, { ...figure, letters: '' }]),
    ),
  })),
});

/**
 * A problem on the first page: a figure with its question, and links to all others. Without a section,
 * the figure is about the published results that the page repeats.
 */
function chapter(page, section, published) {
  const figures = section ? figuresOf(withoutLetters(section)) : [publishedSummary(published)];
  const chosen = section?.figure && figures.find((f) => f.id === section.figure);
  const figure = chosen || figures[0];
  // A figure that was chosen for what only it shows has to be explained.
  const note = chosen ? aboutFigure(figure) : '';
  const drawn =
    figure &&
    figureElement({ ...figure, half: false, zooms: false }, section ?? { name: nameOf(page.file) }, note);
  const others = page.questions.filter((q) => q.name !== section?.name);
  return {
    made: element(
      'section',
      { className: 'chapter' },
      element('h2', {}, element('a', { href: page.file }, page.title)),
      element('p', { className: 'source' }, sentence(page.about)),
      section && contents([section], page.file),
      drawn?.made,
      element(
        'details',
        {},
        element('summary', {}, `${others.length} ${section ? 'more ' : ''}questions`),
        contents(others, page.file),
      ),
    ),
    figures: drawn ? [drawn] : [],
  };
}

function firstPage({ site, file, sections, published = {} }) {
  const count = site.reduce((sum, page) => sum + page.questions.length, 0);
  const opening = sections.find((s) => s.page === file);
  const shown = opening
    ? figuresOf(opening)
        .slice(0, 2)
        .map((f) => figureElement({ ...f, half: false }, opening, f.note))
    : [];
  const chapters = site.map((page) =>
    chapter(
      page,
      sections.find((s) => s.page === page.file),
      published[page.file] ?? [],
    ),
  );
  const rest = element(
    'div',
    { className: 'first' },
    shown.map((f) => f.made),
    element(
      'div',
      { className: 'chapters' },
      chapters.map((c) => c.made),
    ),
  );
  const { box, results } = search(site, rest);
  return {
    title: 'Atlas',
    parts: [
      navigation(site, file),
      element('h1', {}, 'How should we partition our data?'),
      element(
        'div',
        { className: 'search' },
        element(
          'p',
          {},
          `${count} questions, each answered by a simulation that you can rerun with one command.`,
        ),
        box,
      ),
      results,
      rest,
    ],
    figures: [...shown, ...chapters.flatMap((c) => c.figures)],
  };
}

export function atlasPage(data) {
  const { site, file, sections } = data;
  if (file === 'laboratory.html') return { title: '', parts: [navigation(site, file)], figures: [] };
  const page = site.find((p) => p.file === file);
  if (!page) return firstPage(data);
  const overview = publishedFigures(sections).map((f) => figureElement(f, { name: nameOf(file) }, f.note));
  const made = sections.map((s) => sectionElement(s, { heading: 'h2', brief: true }));
  return {
    title: page.title,
    parts: [
      navigation(site, file),
      element('h1', {}, page.title),
      element('p', { className: 'lead' }, sentence(page.about)),
      ...overview.map((f) => f.made),
      contents(page.questions),
      ...made.map((s) => s.made),
    ],
    figures: [...overview, ...made.flatMap((s) => s.figures)],
  };
}
