// These tests check that large data works and that the page stays small. measure.js reports the times.
import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { saved } from "./keys.js";
import { downloaded, field, press, row, save, see, submit } from "./support/browser.js";
import { LARGE_VALUE, addLargeCatalog, addLargeFolder } from "./support/data.js";
import { agent, browserTest, visit } from "./support/fixture.js";

const assertSmall = async (page) => assert.ok((await page.locator("*").count()) < 2500);

export function scaleTests() {
  browserTest("edits a value of 500 kB", async (page) => {
    await agent.put("kv/large.json", LARGE_VALUE);
    await visit(page, "kv/large.json/edit");
    await page.locator("textarea:not([readonly])").press("Control+End");
    await see(page, "line 9999");
    await assertSmall(page);
    await page.keyboard.press("Enter");
    await save(page);
    await saved(page, "large.json", `${LARGE_VALUE}\n`);
  });

  browserTest("pages, searches and exports a folder of 100,000 keys", async (page) => {
    await visit(page, "snapshots"); // a page that does not react to the writes
    await addLargeFolder(agent, "huge/", 100_000);
    await visit(page, "kv/huge/");
    await see(page, "1–100 of 100,000");
    await assertSmall(page);
    await field(page, "Page number").fill("1000");
    await page.keyboard.press("Enter");
    await see(page, "key-99999");
    await page.getByRole("searchbox").fill("54321");
    await see(page, "key-54321");
    await press(page, "Export");
    const exported = JSON.parse(await readFile(await downloaded(page, () => submit(page, "Export")), "utf8"));
    assert.equal(exported.length, 100_000);
  });

  browserTest("finds the failing one of 5,000 services with 20,000 instances", async (page) => {
    await addLargeCatalog(agent);
    await visit(page, "services?search=service-");
    await see(page, "1–100 of 5,000");
    await see(row(page, "service-4999"), "out of memory");
    await assertSmall(page);
    await press(page, "Next");
    await see(page, "101–200 of 5,000");
  });
}
