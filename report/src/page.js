// The page: the sections of a report, or a page of the atlas.
import { atlasPage } from './atlas.js';
import { darkness } from './drawing.js';
import { element } from './element.js';
import { addLaboratory } from './laboratory_page.js';
import { withoutRepeatedPlans } from './plan_record.js';
import { sectionElement } from './section.js';
import { readableSection } from './series.js';

function leftOut(texts) {
  const items = texts.map((text) => element('li', {}, text));
  return element('section', {}, element('h2', {}, 'Results that could not be read'), element('ul', {}, items));
}

/** What can't be drawn leaves the other questions their figures. */
function sectionOrError(section, heading) {
  try {
    return sectionElement(section, { heading });
  } catch (error) {
    console.error(error);
    const text = `${section.name} can’t be shown: ${error.message}`;
    return { made: element('section', { id: section.name }, element('p', {}, text)), figures: [] };
  }
}

function reportOf({ sections, left_out = [] }) {
  const made = sections.map((s, i) => sectionOrError(s, i === 0 ? 'h1' : 'h2'));
  // Several questions may be about one config, and each link needs a target of its own.
  const questions = sections.map((s, i) => {
    if (sections.findIndex(({ name }) => name === s.name) < i) made[i].made.id += `_${i + 1}`;
    return element('a', { href: `#${encodeURIComponent(made[i].made.id)}` }, s.title ?? (s.question || s.name));
  });
  return {
    title: sections.map((s) => s.name).join(', '),
    parts: [
      questions.length > 1 && element('nav', { ariaLabel: 'Questions' }, questions),
      ...made.map((s) => s.made),
      left_out.length > 0 && leftOut(left_out),
    ],
    figures: made.flatMap((s) => s.figures),
  };
}

const data = JSON.parse(document.getElementById('data').textContent);
data.sections = (data.site ? (data.sections ?? []) : withoutRepeatedPlans(data.sections ?? [])).map(readableSection);
const page = data.site ? atlasPage(data) : reportOf(data);
addLaboratory(page, data.sections);
document.title = `${page.title} · shardsim`;
document.getElementById('report').replaceChildren(...page.parts.filter(Boolean));

function isOnScreen({ made }) {
  const { top, bottom } = made.getBoundingClientRect();
  return bottom > 0 && top < innerHeight;
}

/** Draws one figure after the other, first those on the screen, and lets the browser show each at once. */
async function drawAll() {
  const turn = (drawAll.turn = (drawAll.turn ?? 0) + 1);
  document.body.dataset.drawn = 'no';
  const waiting = [...page.figures];
  while (waiting.length > 0) {
    await new Promise((painted) => setTimeout(painted));
    if (turn !== drawAll.turn) return; // the page has changed since, and is drawn anew
    const [next] = waiting.splice(Math.max(0, waiting.findIndex(isOnScreen)), 1);
    await next.draw();
  }
  document.body.dataset.drawn = 'yes';
}

let width = innerWidth;
let resizing;
addEventListener('resize', () => {
  // Only the height has changed, as when a phone hides its address bar.
  if (innerWidth === width) return;
  width = innerWidth;
  clearTimeout(resizing);
  resizing = setTimeout(drawAll, 200);
});
darkness.addEventListener('change', drawAll);
// The browser prints as soon as this handler and its promises have run, so no figure may wait for a timer.
addEventListener('beforeprint', () => {
  drawAll.turn += 1;
  for (const figure of page.figures) figure.draw();
});
addEventListener('afterprint', drawAll);
drawAll();
