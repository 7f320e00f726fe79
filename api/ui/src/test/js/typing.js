// Fields keep what the user types or pastes.
import assert from "node:assert/strict";
import { saved } from "./keys.js";
import { field, press, save, see, submit } from "./support/browser.js";
import { agent, browserTest, picture, visit } from "./support/fixture.js";

/** Replaces the text of the editor through the clipboard. */
async function paste(page, text) {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await field(page, "Value").and(page.locator(":read-write")).press("Control+a");
  await page.evaluate((it) => navigator.clipboard.writeText(it), text);
  await page.keyboard.press("Control+v");
}

export function typingTests() {
  browserTest("keeps the line endings that are pasted into a new key, and lets the user choose", async (page) => {
    await visit(page, "kv/typing/pasted/edit");
    await paste(page, "a\r\nb\r\n");
    await save(page);
    await see(page, /^Saved$/);
    assert.equal(await agent.value("typing/pasted"), "a\r\nb\r\n");
    assert.equal(await field(page, "Line endings").inputValue(), "CRLF");

    await field(page, "Line endings").selectOption("LF");
    await picture(page, "line-endings");
    await press(page, "Save");
    await see(page.getByRole("dialog"), "Line endings: LF");
    await submit(page, "Save");
    await saved(page, "typing/pasted", "a\nb\n");

    // On Windows, all copied text has CRLF, so pasting does not convert a stored value.
    await paste(page, "c\r\nd");
    await save(page);
    await saved(page, "typing/pasted", "c\nd");
  });

  browserTest("does not undo typing in a text that has replaced it", async (page) => {
    const value = field(page, "Value");
    await agent.put("kv/typing/undone", "one\ntwo\n");
    await visit(page, "kv/typing/undone/edit");
    for (const [action, theirs] of [
      ["Use their version", "their own words"],
      ["Discard", "a third version"],
    ]) {
      await value.and(page.locator(":read-write")).press("Control+a");
      await value.pressSequentially("mine");
      await agent.put("kv/typing/undone", theirs);
      await see(page, "Someone else changed this key");
      await press(page, action);
      for (const keys of ["Control+z", "Control+z", "Control+Shift+z"]) {
        await value.press(keys);
        assert.equal(await value.inputValue(), theirs);
      }
    }
    await agent.put("kv/typing/undone", "followed");
    await see(page.locator(".lines"), "followed");
    await page.keyboard.type("!"); // the focus has stayed
    assert.equal(await value.inputValue(), "followed!");
    await page.keyboard.press("Control+z");
    assert.equal(await value.inputValue(), "followed");
  });

  browserTest("keeps the end of the activity's range while it is typed", async (page) => {
    await visit(page, `activity?until=${new Date("2026-11-20T10:30:00").toISOString()}`);
    const until = page.getByRole("textbox", { name: "Until" });
    await until.focus();
    await page.keyboard.type("08122025");
    assert.equal(await until.inputValue(), "2025-08-12T10:30");
    const expected = encodeURIComponent(new Date("2025-08-12T10:30:00").toISOString());
    assert.ok(page.url().endsWith(`until=${expected}`), page.url());
    await press(page, "Follow live");
    assert.equal(await until.inputValue(), "");
  });
}
