import assert from "node:assert/strict";
import { saved } from "./keys.js";
import { button, field, follow, press, row, save, see, submit } from "./support/browser.js";
import { agent, anonymousTest, browserTest, useToken, visit } from "./support/fixture.js";

const changedLines = (scope) => scope.locator("del, ins").allInnerTexts();
const versions = (page) => field(page, "Versions").getByRole("button");

export function historyTests() {
  browserTest("edits a key, sees the difference, and rolls it back", async (page, test) => {
    test.after(() => agent.call("DELETE", "kv/past/?recurse"));
    await agent.put("kv/past/pool", "host: db\nsize: 20");
    await visit(page, "kv/past/pool/edit");
    await see(page, "size");
    await field(page, "Value").fill("host: db\nsize: 2");
    await save(page);
    await saved(page, "past/pool", "host: db\nsize: 2");
    await follow(page, "History");
    await see(versions(page).first(), (await agent.json("acl/token/self")).Description);
    assert.deepEqual(await changedLines(page), ["− size: 20", "+ size: 2"]);
    assert.deepEqual(await page.locator("mark").allInnerTexts(), ["20", "2"]);
    await press(page, "Undo this change");
    await see(page, "This writes 1 key.");
    await page.getByRole("dialog").locator("ins").waitFor();
    assert.deepEqual(await changedLines(page.getByRole("dialog")), ["− size: 2", "+ size: 20"]);
    await submit(page, "Roll back");
    await versions(page).nth(2).waitFor();
    assert.equal(await agent.value("past/pool"), "host: db\nsize: 20");
  });

  browserTest("compares any two versions, also those that lines cannot tell apart", async (page, test) => {
    test.after(() => agent.call("DELETE", "kv/past/?recurse"));
    const long = "x ".repeat(5000);
    for (const value of [`${long}one`, "a\nb", "a\r\nb", new Uint8Array(3)]) await agent.put("kv/past/kinds", value);
    await agent.put("kv/past/kinds?flags=18446744073709551615", `${long}two`);
    await visit(page, "kv/past/kinds/edit?tab=history");
    await see(page, "Binary value: 3 B → 10 kB. Flags: 0 → 18446744073709551615.");
    await field(page, "Compared with").selectOption({ index: 3 });
    await see(page.locator("ins mark"), "two");
    await see(page.locator("del mark"), "one");
    await versions(page).nth(2).click();
    await see(page, "Only the line endings differ");
  });

  browserTest("follows the changes of a folder, and rolls back only what the preview shows", async (page, test) => {
    test.after(() => agent.call("DELETE", "kv/undo/?recurse"));
    await agent.put("kv/undo/a?ttl=1h", "good");
    await agent.put("kv/undo/b", "needed");
    await visit(page, "kv/undo/?tab=changes");
    await see(page, "2 retained changes");
    await agent.put("kv-sync/undo/?message=<b>release</b>", {
      Set: [{ Key: "undo/a", Value: "YmFk" }],
      Delete: ["undo/b"],
    });
    const release = row(page, "<b>release</b>");
    await release.locator("summary").click();
    await see(release, "− good");
    await press(release, "Roll back to before");
    await see(page, "This writes 2 keys.");
    await see(page, "expires after 1h");
    await agent.put("kv/undo/c", "unseen");
    await submit(page, "Roll back");
    await see(page, "Nothing was rolled back");
    assert.equal(await agent.value("undo/a"), "bad");
    await see(page, "This writes 2 keys and deletes 1 key.");
    await submit(page, "Roll back");
    await see(page, "Rolled back 3 keys");
    assert.deepEqual(await Promise.all(["a", "b", "c"].map((name) => agent.value(`undo/${name}`))), [
      "good",
      "needed",
      null,
    ]);

    await press(page, "Roll back to a time");
    await page.getByLabel("To the state at").fill("2001-01-01T00:00");
    await see(page, "does not reach back that far");
    await page.getByLabel("To the state at").fill("2200-01-01T00:00");
    await see(page, "Nothing to roll back");
    assert.equal(await button(page, "Roll back").count(), 0);
    await press(page, "Close");
  });

  browserTest("asks before a rollback deletes a locked key, and warns that it removes a TTL", async (page, test) => {
    const { ID } = await agent.put("session/create", {});
    test.after(() => Promise.all([agent.put(`session/destroy/${ID}`), agent.call("DELETE", "kv/held/?recurse")]));
    await agent.put("kv/held/lease", "kept");
    await agent.put("kv/held/lease?ttl=1h", "temporary");
    await agent.put(`kv/held/leader?acquire=${ID}`, "me");
    await visit(page, "kv/held/?tab=changes");
    await see(page, "3 retained changes");
    await press(row(page, "lease").first(), "Roll back to before");
    await see(page.getByRole("dialog"), "would lose its lock on held/leader");
    await see(page.getByRole("dialog"), "loses its TTL of 1h");
    await submit(page, "Roll back");
    await see(page.getByRole("dialog"), "nothing was changed");
    assert.equal(await agent.value("held/leader"), "me");
    await page.getByLabel("Take locks").check();
    await submit(page, "Roll back");
    await see(page, "Rolled back 2 keys");
  });

  browserTest("counts the keys that a rollback skips, and asks without a safety snapshot", async (page, test) => {
    const { ID } = await agent.put("session/create", { Behavior: "delete" });
    test.after(() => Promise.all([agent.put(`session/destroy/${ID}`), agent.call("DELETE", "kv/mixed/?recurse")]));
    await agent.put("kv/mixed/setting", "good");
    await agent.put("kv/mixed/setting", "bad");
    await agent.put(`kv/mixed/worker?acquire=${ID}`, "alive");
    // This agent has no data directory, and so never refuses.
    const refusal = { status: 409, headers: { "X-Consul-Error-Kind": "no-undo" }, body: "no room in safety-snapshots" };
    await page.route("**/v1/kv-rollback/**", (request) =>
      request.request().url().includes("require-undo") ? request.fulfill(refusal) : request.continue(),
    );
    await visit(page, "kv/mixed/?tab=changes");
    await see(page, "3 retained changes");
    await press(row(page, "setting").first(), "Roll back to before");
    await see(page.getByRole("dialog"), "This skips 1 key of sessions");
    await submit(page, "Roll back");
    await see(page.getByRole("dialog"), "no room in safety-snapshots");
    assert.equal(await agent.value("mixed/setting"), "bad");
    await field(page, "Proceed without a safety snapshot").check();
    await submit(page, "Roll back");
    await see(page, "Rolled back 1 key");
    assert.equal(await agent.value("mixed/setting"), "good");
    assert.equal(await agent.value("mixed/worker"), "alive");
  });

  anonymousTest("shows the history to a reader, without rollback and the names of other tokens", async (page) => {
    await useToken(page, await agent.token("history-reader", 'key_prefix "shop/payments/" { policy = "read" }'));
    await page.goto("#/dc1/kv/shop/payments/config.json/edit?tab=history");
    await see(page, 'key "shop/payments/config.json" { policy = "write" }');
    await see(versions(page).first(), /token [0-9a-f]{8}/);
    assert.equal(await versions(page).count(), 1); // the others were replaced before it had access
    assert.equal(await button(page, "Undo this change").count(), 0);
  });

  browserTest("says how to switch the history on", async (page, test) => {
    const headers = { "X-Consul-Error-Kind": "disabled" };
    await page.route("**/v1/kv-history/**", (route) => route.fulfill({ status: 400, headers, body: "any text" }));
    test.after(() => page.unrouteAll());
    for (const route of ["kv/shop/?tab=changes", "kv/shop/payments/version/edit?tab=history"]) {
      await visit(page, route);
      await see(page, "kv_history { enabled = true }");
    }
  });
}
