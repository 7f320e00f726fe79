import axe from "axe-core";
import assert from "node:assert/strict";
import { saved } from "./keys.js";
import { until } from "./support/agent.js";
import { field, gone, press, save, see } from "./support/browser.js";
import { range } from "./support/data.js";
import { agent, browserTest, pages, proxy, visit } from "./support/fixture.js";

const WCAG_22_AA = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];

async function axeViolations(page, runOnly) {
  return page.evaluate(
    async (options) => {
      const { violations } = await window.axe.run(options);
      return violations.flatMap(({ id, nodes }) =>
        nodes.map((node) => `${id}: ${node.target}: ${node.failureSummary}`),
      );
    },
    { runOnly, resultTypes: ["violations"], preload: false },
  );
}

/** Checks all rules in light colours on a desktop, and then what differs in dark colours on a phone. */
export async function accessibilityProblems(page, name) {
  if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
  const desktop = page.viewportSize();
  const problems = await axeViolations(page, WCAG_22_AA);
  await page.emulateMedia({ colorScheme: "dark" });
  await page.setViewportSize({ width: 320, height: 700 });
  problems.push(...(await axeViolations(page, ["color-contrast", "target-size"])));
  if (await page.evaluate(() => document.documentElement.scrollWidth > innerWidth)) problems.push("too wide");
  await page.emulateMedia({ colorScheme: "light" });
  await page.setViewportSize(desktop);
  return problems.map((problem) => `${name}: ${problem}`);
}

export function shellTests() {
  browserTest("spreads and limits the retries of refused reads", async (page) => {
    await visit(page, "services");
    const headers = { "X-Consul-Error-Kind": "overloaded", "Retry-After": "2" };
    const times = [];
    await page.route("**/v1/busy*", (route) => {
      times.push(Date.now());
      return route.fulfill({ status: 503, headers, body: "busy" });
    });
    await page.evaluate(async () => {
      const { Live } = await import(document.querySelector('link[href$="core/live.js"]').href);
      window.busy = Array.from({ length: 50 }, () => new Live({ path: "busy" }));
    });
    await until("five retries", () => times.length >= 55);
    await page.evaluate(() => window.busy.forEach((live) => live.stop()));
    await page.unroute("**/v1/busy*");
    assert.ok(times[54] - times[0] >= 2000 + 4 * 500 - 100, "after Retry-After, and two per second");
  });

  browserTest("names the release and the commit of the agent", async (page) => {
    const { Config } = await agent.json("agent/self");
    assert.match(Config.Release, /^\d+\.\d+\.\d+/);
    await visit(page, "kv");
    await see(page, `consul-kv ${Config.Release} (commit ${Config.Commit})`);
  });

  browserTest("meets WCAG 2.2 AA, fits a phone, and downloads less than 350 kB", async (page, test) => {
    await visit(page, "kv/conflict.yaml/edit");
    await field(page, "Value").fill("mine: [");
    await agent.put("kv/conflict.yaml", "theirs");
    await see(page, "+ theirs");
    await see(page, "Invalid YAML");
    const problems = await accessibilityProblems(page, "conflict");
    await press(page, "Discard");
    await press(page, "Rename");
    problems.push(...(await accessibilityProblems(page, "dialog")));
    await page.keyboard.press("Escape");
    await visit(page, "kv/shop/payments/?tab=changes");
    await page.getByRole("button", { name: "Roll back to before" }).first().click();
    await see(page, "It is one atomic change");
    problems.push(...(await accessibilityProblems(page, "rollback")));
    await page.keyboard.press("Escape");
    await visit(page, "kv/backends/primary/edit?tab=health");
    for (const action of ["Change TTL", "Attach a check"]) {
      await press(page, action);
      problems.push(...(await accessibilityProblems(page, action)));
      await page.keyboard.press("Escape");
    }
    for (const [name, route, text] of pages) {
      await visit(page, route);
      await see(page, text);
      problems.push(...(await accessibilityProblems(page, name)));
    }
    await visit(page, "nodes/lon-app-3");
    await press(page, "Start maintenance");
    problems.push(...(await accessibilityProblems(page, "maintenance")));
    await page.keyboard.press("Escape");
    await visit(page, "intentions");
    for (const name of ["New intention", "Edit web → checkout"]) {
      await press(page, name);
      problems.push(...(await accessibilityProblems(page, name)));
      await page.keyboard.press("Escape");
    }
    assert.deepEqual(problems, []);
    const bytes = [...proxy.fileBytes.values()].reduce((sum, size) => sum + size);
    test.diagnostic(`${proxy.fileBytes.size} files with ${bytes} bytes`);
    assert.ok(bytes < 350_000);
  });

  browserTest("reaches every section from the menu on a phone", async (page, test) => {
    const desktop = page.viewportSize();
    test.after(() => page.setViewportSize(desktop));
    await visit(page, "overview");
    const links = page.getByRole("navigation", { name: "Sections" }).getByRole("link");
    const sections = await links.count();
    await page.setViewportSize({ width: 320, height: 700 });
    assert.equal(await links.count(), 0);
    await press(page, "Menu");
    await field(page, "Read-only").waitFor();
    assert.equal(await links.count(), sections);
    for (const link of await links.all()) {
      const { x, y, width, height } = await link.boundingBox();
      assert.ok(x + width <= 320 && y + height <= 700, await link.textContent());
    }
    await links.getByText("Snapshots").click();
    await see(page.locator("h1"), "Snapshots");
    assert.equal(await links.count(), 0);
  });

  browserTest("works with the keyboard", async (page) => {
    await visit(page, "overview");
    for (const [keys, title] of Object.entries({ gs: "Services", gk: "Keys", gn: "Nodes" })) {
      await page.keyboard.type(keys);
      await see(page.locator("h1"), title);
    }
    await see(page, "fra-app-2");
    await page.keyboard.type("/fra-app-2");
    // The four columns that sort precede the link.
    for (const key of [...Array(5).fill("Tab"), "Enter"]) await page.keyboard.press(key);
    await see(page.locator("h1"), "fra-app-2");
  });

  browserTest("warns while the connection is lost, and catches up when it returns", async (page, test) => {
    await agent.put("kv/outage", "before the outage");
    await visit(page, "kv/outage/edit");
    await see(page, "before the outage");
    proxy.setConnected(false);
    test.after(() => proxy.setConnected(true));
    await see(page, "This page may be out of date");
    await agent.put("kv/outage", "during the outage");
    proxy.setConnected(true);
    await see(page, "during the outage");
    await gone(page, "This page may be out of date");
  });

  browserTest("keeps ten visible tabs live on three connections, and still saves", async (page) => {
    await visit(page, "kv/tabs/edit");
    await page.evaluate((others) => others.forEach(() => window.open(location.href)), range(9));
    await until("ten tabs", () => page.context().pages().length === 10);
    const tabs = page.context().pages();
    for (const tab of tabs) await see(tab, "This key does not exist");
    await until("exactly three blocking queries", () => proxy.blocking.size === 3);
    await field(page, "Value").fill("seen everywhere");
    await save(page);
    await saved(page, "tabs", "seen everywhere");
    for (const tab of tabs) await see(tab, "seen everywhere");
    await Promise.all(tabs.slice(1).map((tab) => tab.close()));
  });

  browserTest("follows a key with a stream", async (page) => {
    const isStream = ({ url, headers }) => url.includes("kv/streamed") && headers.accept === "application/x-ndjson";
    await visit(page, "kv/streamed/edit");
    await until("the stream", () => [...proxy.blocking].some(isStream));
    for (const value of ["first event", "second event"]) {
      await agent.put("kv/streamed", value);
      await see(page, value);
    }
  });

  browserTest("pauses while its tab is hidden", async (page) => {
    const setHidden = (value) => {
      Object.defineProperty(document, "hidden", { value, configurable: true }); // headless tabs are always visible
      document.dispatchEvent(new Event("visibilitychange"));
    };
    const isWatching = () => [...proxy.blocking].some(({ url }) => url.includes("kv/paused"));
    await visit(page, "kv/paused/edit");
    await until("the blocking query", isWatching);
    await page.evaluate(setHidden, true);
    await until("its cancellation", () => !isWatching() && proxy.cancelled.some((url) => url.includes("kv/paused")));
    await agent.put("kv/paused", "written meanwhile");
    await page.evaluate(setHidden, false);
    await see(page, "written meanwhile");
  });
}
