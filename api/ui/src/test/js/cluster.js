import assert from "node:assert/strict";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { Agent, until } from "./support/agent.js";
import { downloaded, field, follow, gone, press, row, save, see, submit } from "./support/browser.js";
import { agent, anonymousTest, browserTest, visit } from "./support/fixture.js";

export function clusterTests() {
  browserTest("shows the servers, graphs of metrics, and latencies", async (page) => {
    await visit(page, "servers");
    await see(field(page, "Leader"), "server-1");
    await see(field(page, "Failure tolerance"), "0 servers");
    await see(field(page, "State version"), "the latest that the servers support");
    await visit(page, "metrics");
    await page
      .getByRole("img", { name: /Memory: the highest value is [\d.]+ [MG]B/ })
      .locator("canvas")
      .waitFor();
    await page.getByRole("img", { name: /Requests: the highest value is [0.]*[1-9]/ }).waitFor();
    await visit(page, "latency");
    await follow(page, "fra-app-1");
    await see(row(page, "fra-app-2"), "2.34 ms"); // 2 × 1.2 ms × sin(1.1), plus two heights of 0.1 ms
  });

  anonymousTest(
    "works on a client agent without access control, and warns when the servers are gone",
    async (page, test) => {
      const data = await mkdtemp(`${tmpdir()}/ui-client-`);
      const flags = ["-bind=127.0.0.1", "-hcl", 'acl { enabled = false } performance { rpc_hold_timeout = "100ms" }'];
      const [server, client] = [new Agent(), new Agent()];
      test.after(() => {
        [server, client].forEach((started) => started.stop());
        return rm(data, { recursive: true, maxRetries: 5 });
      });
      await server.start([...flags, "-dev", "-node=the-server"]);
      await server.ready();
      await client.start([...flags, "-ui", `-data-dir=${data}`, `-retry-join=${server.lanAddress}`]);
      await client.ready();
      await page.goto(client.url);
      await follow(page, "Nodes");
      await see(page, "the-server");
      await follow(page, "Keys");
      await see(page, "No keys here");
      await server.put("kv/forwarded", "old");
      await follow(page, "forwarded");
      await field(page, "Value").fill("new");
      await save(page);
      await until("the new value", async () => (await server.value("forwarded")) === "new");
      server.stop();
      await see(page, "This page may be out of date");
    },
  );

  browserTest("downloads a snapshot, and restores it only with the name of the datacenter", async (page) => {
    await agent.put("kv/restored", "before");
    await visit(page, "snapshots");
    const file = await downloaded(page, () => press(page, "Take and download"));
    await agent.put("kv/restored", "after");
    await press(page, "Restore a snapshot");
    await see(page, await agent.json("status/leader"));
    await field(page, "Snapshot file").setInputFiles(file);
    await submit(page, "Restore", { "Type dc1": "dc2" });
    await see(page, "does not match");
    assert.equal(await agent.value("restored"), "after");
    const { promise: mayContinue, resolve: release } = Promise.withResolvers();
    await page.route("**/v1/snapshot*", (request) => mayContinue.then(() => request.continue()));
    try {
      await submit(page, "Restore", { "Type dc1": "dc1" });
      await page.keyboard.press("Escape");
      await page.keyboard.press("Escape");
      assert.equal(await page.getByRole("dialog").count(), 1, "Escape must not close the dialog");
      assert.equal(await page.getByRole("button", { name: "Cancel" }).count(), 0);
      await see(page, "Uploading and restoring");
    } finally {
      release(undefined);
    }
    await gone(page, "Snapshot file");
    await see(page, "The previous state");
    await submit(page, "Close");
    assert.equal(await agent.value("restored"), "before");
  });

  browserTest("asks before it restores a snapshot that widens access", async (page, test) => {
    const data = await mkdtemp(`${tmpdir()}/ui-open-`);
    const open = new Agent();
    test.after(() => {
      open.stop();
      return rm(data, { recursive: true, maxRetries: 5 });
    });
    const flags = ["-bind=127.0.0.1", "-server", "-bootstrap", "-ui", "-hcl", "acl { enabled = false }"];
    await open.start([...flags, `-data-dir=${data}`]);
    await open.ready();
    await agent.put("kv/protected", "secret");
    await visit(page, "snapshots");
    const file = await downloaded(page, () => press(page, "Take and download"));
    await page.goto(open.url);
    await follow(page, "Snapshots");
    await press(page, "Restore a snapshot");
    await field(page, "Snapshot file").setInputFiles(file);
    await submit(page, "Restore", { "Type dc1": "dc1" });
    await see(page, "denies access by default");
    assert.equal(await open.value("protected"), null);
    await field(page, "Restore even if that could widen access").check();
    await submit(page, "Restore");
    await until("the restored key", async () => (await open.value("protected")) === "secret");
  });

  browserTest("asks before it deletes a folder without a safety snapshot", async (page) => {
    await agent.put("kv/unsaved/a", "1");
    // This agent has no data directory, and so never refuses.
    const refusal = { status: 409, headers: { "X-Consul-Error-Kind": "no-undo" }, body: "no room in safety-snapshots" };
    await page.route("**/v1/txn*", async (request) => {
      if (request.request().url().includes("require-undo")) return request.fulfill(refusal);
      const response = await request.fetch();
      const report = "status=failed&server=s1&error=no+room";
      return request.fulfill({ response, headers: { ...response.headers(), "X-Consul-Safety-Snapshot": report } });
    });
    await visit(page, "kv/unsaved/");
    await press(page.locator(".heading"), "Delete");
    await submit(page, "Delete", { "to confirm": "unsaved/" });
    await see(page, "no room in safety-snapshots");
    await field(page, "Proceed without a safety snapshot").check();
    await submit(page, "Delete");
    await see(page, "Server s1 could not save it: no room");
    assert.equal(await agent.value("unsaved/a"), null);
  });
}
