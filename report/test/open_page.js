// @ts-check
// Opens a report, and ends once it is drawn and a laboratory shows its first answer. tests/bench/commands times that.
import { resolve } from 'node:path';
import { launch, openPage } from './pages.js';

const browser = await launch(300_000);
try {
  const page = await openPage(browser, resolve(process.argv[2]));
  if (await page.$('.problem')) await page.waitForSelector('.problem[data-state=finished]', { timeout: 0 });
} finally {
  await browser.close();
}
