// Measures the interface with large data. Run it on an idle machine. The argument is the number of keys in the folder.
import { Agent } from "./support/agent.js";
import { launchBrowser, newProfile } from "./support/browser.js";
import { LARGE_VALUE, addLargeCatalog, addLargeFolder, range } from "./support/data.js";

const RUNS = 5;
const keys = Number(process.argv[2] ?? 100_000);

const agent = await new Agent().start();
await agent.ready();
await addLargeCatalog(agent);
await addLargeFolder(agent, "huge/", keys);
await agent.put("kv/large.json", LARGE_VALUE);
const browser = await launchBrowser();

function report(name, millis) {
  const sorted = millis.map(Math.round).sort((a, b) => a - b);
  console.log(`${name}: median ${sorted[Math.floor(sorted.length / 2)]} ms, slowest ${sorted.at(-1)} ms`);
}

/** Runs in the page: the time from the start of the navigation until the element has been rendered. */
function timeUntil(selector) {
  window.shown = new Promise((resolve) => {
    const look = () =>
      document.querySelector(selector) ? setTimeout(() => resolve(performance.now())) : requestAnimationFrame(look);
    look();
  });
}

/** Runs in the page: the times between frames while it scrolls. */
async function scrollFrames() {
  const frames = [];
  for (let last = await new Promise(requestAnimationFrame); frames.length < 100;) {
    (document.querySelector("textarea") ?? window).scrollBy(0, 30);
    const now = await new Promise(requestAnimationFrame);
    frames.push(now - last);
    last = now;
  }
  return frames;
}

/** Opens a route several times in a tab whose cache is emptied each time. */
async function measure(name, route, selector) {
  const context = await newProfile(browser, agent.url);
  await context.addInitScript(timeUntil, selector);
  const page = await context.newPage();
  const devTools = await context.newCDPSession(page);
  const times = [];
  for (const _ of range(RUNS)) {
    await page.goto("about:blank");
    await devTools.send("Network.clearBrowserCache");
    await page.goto(`#/dc1/${route}`);
    times.push(await page.evaluate(() => window.shown));
  }
  report(`${name}, first view`, times);
  report(`${name}, frame while scrolling`, await page.evaluate(scrollFrames));
  await context.close();
}

await measure("overview of 5,000 services", "overview", ".problems > li");
await measure("list of 5,000 services", "services", "tbody tr");
await measure(`folder of ${keys} keys`, "kv/huge/", "tbody tr");
await measure(`search in ${keys} keys`, "kv/huge/?search=99&values=1", "tbody tr");
await measure("value of 500 kB", "kv/large.json/edit", ".syntax-string");
await browser.close();
agent.stop();
