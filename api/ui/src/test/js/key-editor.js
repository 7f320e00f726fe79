// An edit is saved once, and neither what was typed nor what belongs to the key is lost.
import assert from "node:assert/strict";
import { saved } from "./keys.js";
import { MANAGEMENT } from "./support/agent.js";
import { button, field, gone, press, save, see, submit } from "./support/browser.js";
import { agent, anonymousTest, browserTest, useToken, visit } from "./support/fixture.js";

const closed = (page) => page.locator("dialog").first().waitFor({ state: "detached" });

/** Logs the tab in, and returns a function that deletes its token. */
async function useDoomedToken(page) {
  const token = await agent.put("acl/token", { Policies: [{ Name: "global-management" }] });
  await useToken(page, token);
  return () => agent.call("DELETE", `acl/token/${token.AccessorID}`);
}

/** Presses the button "Log in" of a scope, and logs in with the dialog. */
async function logIn(page, scope, name = "Log in") {
  await press(scope, name);
  const dialog = page.getByRole("dialog", { name: "Log in" });
  await dialog.getByLabel("Secret ID").fill(MANAGEMENT);
  await press(dialog, "Log in");
  await dialog.waitFor({ state: "detached" });
}

export function keyEditorTests() {
  browserTest("keeps the flags, TTL and checks of a key that vanishes during an edit", async (page, test) => {
    test.after(() => agent.call("DELETE", "kv/editor/vanishing"));
    await agent.put("kv/editor/vanishing?flags=18446744073709551615&ttl=1h&check-ttl=2h", "a\r\nb");
    const checksRead = page.waitForResponse(/kv-health\/editor\/vanishing/);
    await visit(page, "kv/editor/vanishing/edit");
    await see(page, "TTL 1h");
    await checksRead;
    await field(page, "Value").fill("ü\nc");
    await agent.call("DELETE", "kv/editor/vanishing");
    await press(page, "Overwrite with mine");
    await submit(page, "Save", { Message: "Still needed" });
    await saved(page, "editor/vanishing", "ü\r\nc");
    assert.match(await agent.call("GET", "kv/editor/vanishing?details"), /18446744073709551615.*1h0m0s/s);
    assert.equal((await agent.json("kv-health/editor/vanishing"))[0].Checks[0].Definition.TTL, "2h0m0s");
    assert.equal(await agent.call("GET", "kv/editor/vanishing?passing"), null);
    assert.equal((await agent.json("kv-history/editor/vanishing"))[0].Message, "Still needed");
  });

  browserTest("refuses an invalid TTL with a message, and writes nothing", async (page) => {
    await visit(page, "kv/editor/daily/edit");
    await field(page, "Value").fill("text");
    await page.getByLabel("TTL").fill("1d");
    await save(page, { Message: "For a day" });
    await see(page.getByRole("alert"), "1d");
    const operation = { KV: { Verb: "set", Key: "editor/daily", TTL: "1d" } };
    await assert.rejects(agent.put("txn?message=why", [operation]), /Invalid TTL/);
    assert.equal(await agent.value("editor/daily"), null);
    await closed(page);
    await page.getByLabel("TTL").fill("24h");
    await save(page);
    await saved(page, "editor/daily", "text");
    assert.equal((await agent.json("kv/editor/daily?details"))[0].TTL, "24h0m0s");
    assert.equal((await agent.json("kv-history/editor/daily"))[0].Message, "For a day");
  });

  browserTest("accepts the YAML that programs read, and locates an error in the text as typed", async (page) => {
    await visit(page, "kv/editor/lenient.yaml/edit");
    const cases = [
      ["a: &a {x: 1}\nb:\n  <<: *a\n  <<: *a", "<<: 1", "cannot merge mappings"],
      ["a: !!binary aGk=\nb: !!set {x}\n2001-01-01: c\nyes: 1\non: 2", "a: 1\na: 2", "duplicated mapping key (2:1)"],
      ["a: {{ b }}\n---\nc:\t[1]", "a: [\n", "within a flow collection (2:1)"],
      ['- a: [\n1,\n]\n  b: "x\ny"', "a: {\nb: 1, b: 2\n}", "duplicated mapping key (2:7)"],
    ];
    for (const [valid, invalid, error] of cases) {
      await field(page, "Value").fill(valid);
      await see(page, /^Valid YAML/);
      await field(page, "Value").fill(invalid);
      await see(page, error);
    }
    await field(page, "Value").fill("a: [\n1\n]");
    await save(page);
    await saved(page, "editor/lenient.yaml", "a: [\n1\n]");
  });

  browserTest("opens one dialog and submits once for a double click", async (page) => {
    await visit(page, "kv/editor/twice.yaml/edit");
    await field(page, "Value").fill("a: 1");
    await button(page, "Save").evaluate((element) => [element.click(), element.click()]);
    await button(page.getByRole("dialog").last(), "Save").dblclick();
    await closed(page);
    await saved(page, "editor/twice.yaml", "a: 1");
    assert.equal(await page.locator("main [role=alert]").count(), 0);
  });

  browserTest("does not submit a dialog with the rest of the gesture that opened it", async (page) => {
    await agent.put("kv/editor/spared", "text");
    await visit(page, "kv/editor/spared/edit");
    await press(page, "Delete");
    const action = button(page.getByRole("dialog"), "Delete");
    await page.locator("dialog form").evaluate((form) => form.addEventListener("submit", () => (form.id = "sent")));
    const form = await page.locator("dialog form").elementHandle();
    await action.hover();
    await page.mouse.down({ clickCount: 2 });
    await page.mouse.up({ clickCount: 2 });
    assert.equal(await form.getAttribute("id"), null);
    await press(page, "Cancel");
    await button(page, "Set TTL").focus();
    await page.keyboard.down("Enter");
    const ttlForm = await page.locator("dialog form").elementHandle();
    await ttlForm.evaluate((element) => element.addEventListener("submit", () => (element.id = "sent")));
    await page.keyboard.down("Enter"); // repeats
    await page.keyboard.up("Enter");
    assert.equal(await ttlForm.getAttribute("id"), null);
    await press(page, "Cancel");
  });

  browserTest("keeps the message and the TTL through a conflict", async (page) => {
    await visit(page, "kv/editor/contested/edit");
    await field(page, "Value").fill("mine");
    await page.getByLabel("TTL").fill("3h");
    await press(page, "Save");
    await field(page, "Message").fill("My reason");
    await agent.put("kv/editor/contested", "theirs");
    await submit(page, "Save");
    await press(page, "Overwrite with mine");
    assert.equal(await field(page, "Message").inputValue(), "My reason");
    await submit(page, "Save");
    await saved(page, "editor/contested", "mine");
    assert.equal((await agent.json("kv/editor/contested?details"))[0].TTL, "3h0m0s");
  });

  browserTest("duplicates the value that a key has when the dialog is submitted", async (page) => {
    await agent.put("kv/editor/original", "old");
    await visit(page, "kv/editor/original/edit");
    await press(page, "Duplicate");
    await agent.put("kv/editor/original?flags=7", "new");
    await submit(page, "Duplicate", { "New path": "editor/copy" });
    await see(page.locator("h1"), "copy");
    assert.equal(await agent.value("editor/copy"), "new");
    assert.equal((await agent.json("kv/editor/copy"))[0].Flags, 7);
  });

  anonymousTest("keeps the text and the message when the token is deleted", async (page) => {
    const deleteToken = await useDoomedToken(page);
    await agent.put("kv/editor/orphan", "old");
    await visit(page, "kv/editor/orphan/edit");
    await field(page, "Value").fill("typed");
    await press(page, "Save");
    await field(page, "Message").fill("My reason");
    await deleteToken();
    await submit(page, "Save");
    await closed(page);
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange"))); // repeats all queries
    await gone(page, "Modified at index");
    assert.equal(await field(page, "Value").inputValue(), "typed");
    await logIn(page, page.locator("header"));
    await save(page);
    await saved(page, "editor/orphan", "typed");
    assert.equal((await agent.json("kv-history/editor/orphan"))[0].Message, "My reason");
  });

  anonymousTest("keeps the fields of a dialog when the token is deleted", async (page) => {
    const deleteToken = await useDoomedToken(page);
    await agent.put("kv/editor/source", "text");
    await visit(page, "kv/editor/source/edit");
    await press(page, "Duplicate");
    await deleteToken();
    const dialog = page.getByRole("dialog", { name: "Duplicate" });
    await dialog.getByLabel("New path").fill("editor/target");
    await press(dialog, "Duplicate");
    await logIn(page, dialog, "Log in again");
    await press(dialog, "Duplicate");
    await see(page.locator("h1"), "target");
  });

  browserTest("keeps the form of a policy that is deleted during an edit", async (page) => {
    const { ID } = await agent.put("acl/policy", { Name: "short-lived" });
    await visit(page, `policies/${ID}`);
    await page.getByLabel("Description").fill("typed");
    await agent.call("DELETE", `acl/policy/${ID}`);
    await see(page.locator("h1"), ID);
    assert.equal(await page.getByLabel("Description").inputValue(), "typed");
    page.once("dialog", (dialog) => dialog.accept());
    await visit(page, "nodes");
  });
}
