// One agent and one browser for all tests. The browser reaches the agent only through a proxy with a path prefix.
import assert from "node:assert/strict";
import { it } from "node:test";
import { Agent, MANAGEMENT, REPOSITORY } from "./agent.js";
import { launchBrowser, newProfile } from "./browser.js";
import { addShop } from "./data.js";
import { ReverseProxy } from "./proxy.js";

export const agent = new Agent();
export const proxy = new ReverseProxy();
/** See addShop. */
export let pages;

let browser;
/** The tab that tests share, because opening one takes longer than most tests. */
let sharedTab;
const violations = [];

export async function start() {
  await agent.start();
  await proxy.start(agent.url);
  browser = await launchBrowser();
  await agent.ready();
  pages = await addShop(agent);
}

export async function stop() {
  await browser?.close();
  proxy.stop();
  agent.stop();
}

async function openTab(token) {
  const context = await newProfile(browser, proxy.url, token);
  context.on("weberror", (error) => violations.push(error.error().stack));
  context.on(
    "console",
    (message) => /Content.Security.Policy/i.test(message.text()) && violations.push(message.text()),
  );
  return context.newPage();
}

/** A test that removes its failing services and keys leaves outages, which the next one must not see. */
async function dismissOutages() {
  for (const { Kind, ServiceName, Key } of (await agent.json("health/outages")).Outages) {
    await agent.put(`health/outages/dismiss?${Kind}=${encodeURIComponent(ServiceName || Key)}`);
  }
}

/**
 * A test in a tab with the management token or, with `anonymous`, in a new profile without a token. It also fails for
 * an uncaught exception, a violation of the content security policy, and a token in a URL.
 */
export function browserTest(name, body, { anonymous = false } = {}) {
  it(name, async (test) => {
    await dismissOutages();
    const page = anonymous ? await openTab("") : (sharedTab ??= await openTab(MANAGEMENT));
    try {
      await body(page, test);
      assert.deepEqual(violations, []);
      assert.deepEqual(
        proxy.urls.filter((url) => url.includes(MANAGEMENT)),
        [],
      );
    } catch (error) {
      if (page === sharedTab) sharedTab = undefined;
      violations.splice(0).forEach((violation) => test.diagnostic(violation));
      await page.screenshot({ path: `${REPOSITORY}api/ui/target/failures/${name.replace(/\W+/g, "-")}.png` });
      throw error;
    } finally {
      if (page !== sharedTab) await page.context().close();
    }
  });
}

/** Leaves a picture for a person to look at. */
export const picture = (page, name) => page.screenshot({ path: `${REPOSITORY}api/ui/target/pictures/${name}.png` });

export const anonymousTest = (name, body) => browserTest(name, body, { anonymous: true });

/** Logs the tab of an anonymous test in, before it opens its first page. */
export const useToken = (page, { SecretID }) =>
  page.addInitScript(([key, secret]) => sessionStorage.setItem(key, secret), [`${proxy.url}/v1/ token`, SecretID]);

/** Opens a route in dc1, and waits until the previous page is gone. */
export async function visit(page, route) {
  const target = `#/dc1/${route}`;
  const isSamePage = page.url().split("?")[0].endsWith(target.split("?")[0]);
  await page.evaluate(() => document.querySelector("h1")?.setAttribute("data-previous", ""));
  await page.goto(target);
  await page.locator(isSamePage ? "h1" : "h1:not([data-previous])").waitFor();
}
