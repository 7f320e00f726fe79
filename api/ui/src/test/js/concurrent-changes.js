// A dialog asks before a key loses a lock, a TTL, a check or somebody else's change.
import assert from "node:assert/strict";
import { accessibilityProblems } from "./shell.js";
import { field, gone, press, see, submit } from "./support/browser.js";
import { agent, browserTest, picture, visit } from "./support/fixture.js";

const KEY = "contested/a";
const stored = async (key = KEY) => (await agent.json(`kv/${key}?details`))[0];
const ownCheck = async () => (await agent.json(`kv-health/${KEY}`))[0].Checks.find(({ Role }) => Role === "own");

/** A test with the key, and a function that locks it. */
const contestedTest = (name, body) =>
  browserTest(name, async (page, test) => {
    const { ID } = await agent.put("session/create", { LockDelay: "0s" });
    test.after(() => agent.call("DELETE", "kv/contested/?recurse"));
    test.after(() => agent.put(`session/destroy/${ID}`));
    await agent.put(`kv/${KEY}`, "old");
    await body(page, (key = KEY) => agent.put(`kv/${key}?acquire=${ID}`, "held"));
  });

/** Runs a change just before the next transaction with the verb arrives. */
async function before(page, verb, change) {
  await page.route("**/v1/txn*", async (route) => {
    if (!route.request().postData().includes(`"${verb}"`)) return route.continue();
    await change();
    await route.continue();
    await page.unroute("**/v1/txn*");
  });
}

async function previewImport(page, ...entries) {
  await visit(page, "kv/contested/");
  await press(page, "Import");
  const buffer = Buffer.from(JSON.stringify(entries.map((entry) => ({ value: btoa("imported"), ...entry }))));
  await field(page, "Exported file").setInputFiles({ name: "a.json", mimeType: "text/plain", buffer });
  await field(page, "Replace existing keys").check();
  await see(page, "This creates");
}

export function concurrentChangeTests() {
  contestedTest("asks before it gives a locked key a TTL", async (page, lock) => {
    await lock();
    await visit(page, `kv/${KEY}/edit`);
    await press(page, "Set TTL");
    await submit(page, "Apply", { "Delete the key after": "1h" });
    await see(page.getByRole("alert"), "is locked");
    assert.equal((await stored()).TTL, undefined);
    await field(page, "Take locks from their holders").check();
    await submit(page, "Apply");
    await see(page, "The key expires in 1h");
    const { TTL, Session } = await stored();
    assert.deepEqual([TTL, Boolean(Session)], ["1h0m0s", true]);
  });

  contestedTest("sets no TTL after somebody else's TTL or lock", async (page, lock) => {
    await visit(page, `kv/${KEY}/edit`);
    await press(page, "Set TTL");
    await agent.put(`kv-renew/${KEY}?ttl=5h`, "");
    await submit(page, "Apply", { "Delete the key after": "1h" });
    await see(page.getByRole("alert"), "changed the TTL");
    assert.equal((await stored()).TTL, "5h0m0s");
    await before(page, "renew", lock);
    await submit(page, "Apply");
    await see(page.getByRole("alert"), "was changed meanwhile");
    assert.equal((await stored()).TTL, undefined);
    await press(page, "Cancel");
  });

  contestedTest("makes no duplicate of a key that changes meanwhile", async (page) => {
    await visit(page, `kv/${KEY}/edit`);
    await press(page, "Duplicate");
    await before(page, "cas", () => agent.put(`kv/${KEY}`, "new"));
    await submit(page, "Duplicate", { "New path": "contested/copy" });
    await see(page.getByRole("alert"), `${KEY} was changed meanwhile`);
    assert.deepEqual(await agent.json("kv/contested/?keys"), [KEY]);
    await press(page, "Cancel");
  });

  contestedTest("does not save the TTL of a new key over somebody else's lock", async (page, lock) => {
    await visit(page, "kv/contested/new/edit");
    await field(page, "Value").fill("mine");
    await page.getByLabel("TTL").fill("1h");
    await lock("contested/new");
    await press(page, "Overwrite with mine");
    await submit(page, "Save");
    await see(page, "contested/new is locked");
    assert.equal((await stored("contested/new")).TTL, undefined);
    await press(page, "Use their version");
  });

  contestedTest("asks before it replaces or removes a check that somebody else has attached", async (page) => {
    await visit(page, `kv/${KEY}/edit?tab=health`);
    await press(page, "Attach a check");
    await page.getByLabel("Kind").selectOption("TTL");
    await agent.put(`kv-health/${KEY}`, { Check: { TTL: "5h" }, DeleteAfter: "6h" });
    await submit(page, "Attach", { "without a heartbeat": "1h" });
    await see(page.getByRole("alert"), "changed the checks");
    await see(page, "This replaces the key's own check");
    assert.equal((await ownCheck()).Definition.TTL, "5h0m0s");
    await submit(page, "Attach");
    await see(page, "It needs a heartbeat every 1h");
    assert.equal((await agent.json(`kv-health/${KEY}`))[0].DeleteAfter, "6h0m0s");

    await press(page, "Remove Heartbeats");
    await agent.put(`kv-health/${KEY}`, { Check: { TTL: "7h" } });
    await submit(page, "Remove");
    await see(page.getByRole("alert"), "changed the checks");
    await before(page, "bind", () => agent.put(`kv/${KEY}`, "theirs"));
    await submit(page, "Remove");
    await see(page.getByRole("alert"), "was changed meanwhile");
    assert.equal((await ownCheck()).Definition.TTL, "7h0m0s");
    await press(page, "Cancel");
  });

  contestedTest("imports nothing over a change that the preview did not show", async (page) => {
    await previewImport(page, { key: "contested/0" }, { key: KEY }, { key: "contested/b" });
    await agent.put("kv/contested/b", "theirs");
    await submit(page, "Import");
    await see(page.getByRole("alert"), "contested/b was changed meanwhile");
    await see(page, "This creates 1 key and replaces 2 keys.");
    await before(page, "cas", () => agent.put(`kv/${KEY}`, "theirs"));
    await submit(page, "Import");
    await see(page.getByRole("alert"), `${KEY} was changed meanwhile`);
    const values = () => Promise.all(["contested/0", KEY, "contested/b"].map(agent.value));
    assert.deepEqual(await values(), [null, "theirs", "theirs"]);
    await submit(page, "Import");
    await gone(page, "Import keys");
    assert.deepEqual(await values(), ["imported", "imported", "imported"]);
  });

  contestedTest("asks before an import removes a TTL or replaces checks", async (page) => {
    await agent.put("kv/contested/b?check-ttl=5h", "old");
    await previewImport(page, { key: KEY }, { key: "contested/b", binding: { Check: { TTL: "1h" } } });
    await see(page.getByRole("dialog"), "its checks are replaced");
    await agent.put(`kv-renew/${KEY}?ttl=2h`, ""); // changes no index
    await field(page, "Replace the TTL or checks of 1 key").check();
    await submit(page, "Import");
    await see(page.getByRole("dialog"), "loses its TTL of 2h");
    await submit(page, "Import");
    await see(page.getByRole("alert"), "Allow that");
    assert.equal((await stored()).TTL, "2h0m0s");
    assert.deepEqual(await accessibilityProblems(page, "import"), []);
    await picture(page, "import-losses");
    await field(page, "Replace the TTL or checks of 2 keys").check();
    await submit(page, "Import");
    await gone(page, "Import keys");
    assert.deepEqual([(await stored()).TTL, await agent.value(KEY)], [undefined, "imported"]);
  });
}
