import assert from "node:assert/strict";
import { accessibilityProblems } from "./shell.js";
import { button, field, follow, gone, press, row, see, submit } from "./support/browser.js";
import { addLargeFolder } from "./support/data.js";
import { agent, anonymousTest, browserTest, picture, useToken, visit } from "./support/fixture.js";

const exportOf = (...keys) => JSON.stringify(keys.map((key) => ({ key, value: btoa("exported") })));
const choose = (page, content, name = "a.json") =>
  field(page, "Exported file").setInputFiles({ name, mimeType: "text/plain", buffer: Buffer.from(content) });
const set = (...keys) => agent.apply(keys.map((Key) => ({ KV: { Verb: "set", Key, Value: btoa("live") } })));
const keysIn = (folder) => agent.json(`kv/${folder}?keys`);

/** A test whose keys are in the folder org/. */
const folderTest = (name, body) =>
  browserTest(name, (page, test) => {
    test.after(() => agent.call("DELETE", "kv/org/?recurse"));
    return body(page);
  });

export function folderTests() {
  for (const size of [2, 120]) {
    folderTest(`undoes the deletion of a folder of ${size + 2} keys, and no change beside it`, async (page) => {
      await addLargeFolder(agent, "org/team/gone/many/", size);
      await set("org/team/gone/a", "org/team/gone/z", "org/team/other");
      await visit(page, "kv/org/team/gone/");
      await press(page, "Delete");
      await submit(page, "Delete", { "to confirm": "org/team/gone/" });
      await see(page.locator("h1"), "team/");
      await agent.put("kv/org/team/other", "theirs");
      await visit(page, "kv/org/?tab=changes");
      await button(page, "Undo deletion").first().click();
      await see(page, /^Roll back org\/team\/gone\/$/);
      await submit(page, "Roll back");
      await see(page, `Rolled back ${size + 2} keys`);
      assert.equal(await agent.value("org/team/other"), "theirs");
    });
  }

  anonymousTest("undoes a deletion for a token that may write only the deleted folder", async (page, test) => {
    test.after(() => agent.call("DELETE", "kv/org/?recurse"));
    const rules = 'key_prefix "org/" { policy = "read" } key_prefix "org/own/" { policy = "write" }';
    await useToken(page, await agent.token("own-folder", rules));
    await set("org/own/a", "org/own/b", "org/foreign/a", "org/foreign/b");
    await agent.call("DELETE", "kv/org/foreign/?recurse");
    await visit(page, "kv/org/own/");
    await press(page, "Delete");
    await submit(page, "Delete", { "to confirm": "org/own/" });
    await see(page.locator("h1"), "org/");
    await visit(page, "kv/org/?tab=changes");
    await press(page, "Undo deletion");
    await submit(page, "Roll back");
    await see(page, "Rolled back 2 keys");
    assert.deepEqual(await keysIn("org/"), ["org/own/a", "org/own/b"]);
    assert.equal(await button(page, "Roll back to before").count(), 0);
  });

  folderTest("lists what a rollback deletes and changes before what it restores", async (page) => {
    await addLargeFolder(agent, "org/a/", 120);
    await set("org/y");
    await agent.call("DELETE", "kv/org/a/?recurse");
    await agent.put("kv/org/y", "theirs");
    await agent.put("kv/org/z", "theirs");
    await agent.put("kv/org/zz", "");
    const { Index } = (await agent.json("kv-history/org/a/key-0"))[0];
    await visit(page, "kv/org/?tab=changes");
    await page.route(
      "**/v1/kv-rollback/**",
      (route) =>
        route.continue({
          url: route
            .request()
            .url()
            .replace(/at=\d+/, `at=${Index - 1}`),
        }),
      { times: 1 },
    );
    await press(row(page, "zz").first(), "Roll back to before");
    await see(page, "This writes 121 keys and deletes 2 keys.");
    const lines = await page.locator("dialog summary").allInnerTexts();
    assert.match(lines.slice(0, 4).join(" "), /^delete\s+z\s+delete\s+zz\s+change\s+y\s+restore\s+a\//);
    await press(page, "Cancel");
  });

  folderTest("previews an import, and replaces the folder of the export", async (page) => {
    await set("org/prod/a", "org/prod/db/b", "org/staging/a");
    await visit(page, "kv/org/staging/");
    await press(page, "Import");
    await choose(page, exportOf("org/prod/a", "org/prod/db/b"));
    await field(page, "Replace existing keys").check();
    await see(page.getByRole("dialog"), "org/staging/db/b");
    await see(page, "This creates 1 key and replaces 1 key.");
    assert.deepEqual(await accessibilityProblems(page, "import"), []);
    await picture(page, "import");
    await submit(page, "Import");
    await gone(page, "Import keys");
    assert.deepEqual([await agent.value("org/prod/a"), await agent.value("org/staging/a")], ["live", "exported"]);

    await visit(page, "kv/org/");
    await press(page, "Import");
    await choose(page, exportOf("org/prod/a", "org/prod/db/b"));
    await see(page, "The import would replace 2 keys.");
    await submit(page, "Import", { "Into folder": "org/test", "Prefix to remove": "other" });
    await see(page, "org/prod/a is not in other/");
    await submit(page, "Import", { "Prefix to remove": "org" });
    await gone(page, "Import keys");
    assert.deepEqual(await keysIn("org/test/"), ["org/test/prod/a", "org/test/prod/db/b"]);
  });

  folderTest("keeps the only subfolder of an export", async (page) => {
    for (const [name, key, folder, expected] of [
      ["a.json", "org/prod/db/host", "org/staging/", "org/staging/db/host"],
      ["org.json", "org/prod/db/host", "org/test/", "org/test/db/host"],
      ["a.json", "org/prod/db/host", "org/deep/db/", "org/deep/db/host"],
      ["prod (1).json", "prod/db/host", "org/lower/", "org/lower/db/host"],
      ["prod.json", "one/two/prod/db/host", "org/higher/", "org/higher/db/host"],
    ]) {
      await visit(page, `kv/${folder}`);
      await press(page, "Import");
      await choose(page, exportOf(key), name);
      await submit(page, "Import");
      await gone(page, "Import keys");
      assert.deepEqual(await keysIn(folder), [expected]);
    }
  });

  folderTest("imports a file with a byte order mark or in UTF-16, and none with invalid bytes", async (page) => {
    const text = (name) => `\ufeff${exportOf(`org/${name}-ü`)}\r\n`;
    const utf16 = (name) => Buffer.from(text(name), "utf16le");
    await visit(page, "kv/org/");
    for (const content of [text("8"), utf16("le"), utf16("be").swap16()]) {
      await press(page, "Import");
      await choose(page, content);
      await submit(page, "Import");
      await gone(page, "Import keys");
    }
    await press(page, "Import");
    await choose(page, Buffer.from(exportOf("org/latin-ü"), "latin1"));
    await submit(page, "Import");
    await see(page, "a.json is not valid UTF-8");
    await press(page, "Cancel");
    assert.deepEqual(await keysIn("org/"), ["org/8-ü", "org/be-ü", "org/le-ü"]);
  });

  folderTest("imports and copies no name that a URL cannot hold", async (page) => {
    await set("org/from/a", "org/from/b/..");
    await visit(page, "kv/org/");
    await press(page, "Import");
    await choose(page, exportOf("org/fine", "org/.."));
    await submit(page, "Import");
    await see(page, /org\/\.\..*cannot be used in a URL/);
    await visit(page, "kv/org/from/");
    await press(page, "Duplicate");
    await submit(page, "Duplicate", { "New path": "org/to" });
    await see(page, /org\/to\/b\/\.\..*cannot be used in a URL/);
    await press(page, "Cancel");
    assert.deepEqual(await keysIn("org/"), ["org/from/a", "org/from/b/.."]);
  });

  folderTest("renames a large folder in one write, unless it changes meanwhile", async (page) => {
    await addLargeFolder(agent, "org/from/", 150);
    await set("org/from/.now");
    await visit(page, "kv/org/from/");
    await press(page, "Rename");
    await page.route("**/v1/kv-sync/**", (route) => set("org/from/late").then(() => route.continue()), { times: 1 });
    await submit(page, "Rename", { "New path": "org/to" });
    await see(page, "was changed meanwhile. Nothing was written.");
    assert.deepEqual(await agent.json("kv/org/?keys&separator=/"), ["org/from/"]);
    await submit(page, "Rename");
    await see(page, "Renamed 151 keys, and left 1 key of sessions, locks or rollouts in org/from/");
    const moved = await agent.json("kv/org/to/?recurse");
    assert.equal(new Set(moved.map(({ ModifyIndex }) => ModifyIndex)).size, 1);
    assert.deepEqual(await keysIn("org/from/"), ["org/from/.now"]);
  });

  folderTest("duplicates no key that ends with its session", async (page) => {
    const { ID } = await agent.put("session/create", { Behavior: "delete" });
    await set("org/from/a");
    await agent.put(`kv/org/from/worker?acquire=${ID}`, "");
    await visit(page, "kv/org/from/");
    await press(page, "Duplicate");
    await submit(page, "Duplicate", { "New path": "org/to" });
    await see(page, "Duplicated 1 key, and left 1 key");
    await agent.put(`session/destroy/${ID}`);
    assert.deepEqual(await keysIn("org/to/"), ["org/to/a"]);
  });

  folderTest("renames a large value only if it is unchanged", async (page) => {
    await agent.put("kv/org/large", "x".repeat(400_000));
    await visit(page, "kv/org/large/edit");
    await press(page, "Rename");
    const change = (route) => agent.put("kv/org/large", "y".repeat(400_000)).then(() => route.continue());
    await page.route("**/v1/kv-sync/**", change, { times: 1 });
    await submit(page, "Rename", { "New path": "org/large-2" });
    await see(page, "was changed meanwhile");
    assert.deepEqual(await keysIn("org/"), ["org/large"]);
    await submit(page, "Rename");
    await see(page, "Renamed 1 key");
    assert.equal(await agent.value("org/large-2"), "y".repeat(400_000));
  });

  folderTest("deletes a key and a folder whose names a URL cannot hold", async (page) => {
    await set("org/..", "org/./a", "org/kept");
    await visit(page, "kv/org/");
    await press(row(page, ".."), "Delete");
    await submit(page, "Delete");
    await see(page, "Deleted org/..");
    await follow(page, "./");
    await see(page.locator("h1"), "./");
    await press(page.locator(".heading"), "Delete");
    await submit(page, "Delete", { "to confirm": "org/./" });
    await see(page, "Deleted org/./");
    assert.deepEqual(await keysIn("org/"), ["org/kept"]);
  });

  anonymousTest("names only the rule for nodes to a token that may read a service", async (page) => {
    await useToken(page, await agent.token("one-service", 'service "consul" { policy = "read" }'));
    for (const route of ["services", "overview", "activity?service=consul"]) {
      await visit(page, route);
      await see(page, "but none of the nodes");
      assert.equal(await page.locator(".empty pre").innerText(), 'node_prefix "" { policy = "read" }');
    }
  });

  anonymousTest("names the missing rules instead of finding no problems or no service", async (page) => {
    await useToken(page, await agent.token("only-nodes", 'node_prefix "" { policy = "read" }'));
    await visit(page, "servers");
    await see(page.locator(".problems"), /rule operator = "read"/);
    assert.equal(await page.getByText("No problems found").count(), 0);
    await visit(page, "activity?service=payments");
    await see(page.locator(".empty pre"), 'service "payments" { policy = "read" }');
    assert.equal(await page.getByText("No service is named").count(), 0);
  });

  browserTest("says what a restore does to services and tokens", async (page) => {
    await visit(page, "snapshots");
    await press(page, "Restore a snapshot");
    await see(page, "Agents register their services again");
    await see(page, "newer than the snapshot stop working");
    await press(page, "Cancel");
  });
}
