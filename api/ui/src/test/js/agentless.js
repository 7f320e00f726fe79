import assert from "node:assert/strict";
import { button, follow, gone, press, row, see, submit } from "./support/browser.js";
import { agent, anonymousTest, browserTest, picture, proxy, useToken, visit } from "./support/fixture.js";

const NODE = "_agentless";
const instanceRoute = (id) => `services/fax?node=${NODE}&instance=${id}`;

/** Registers the instances fax-0, fax-1 and so on, which are removed after the test. */
async function register(test, count) {
  const ids = Array.from({ length: count }, (_, at) => `fax-${at}`);
  test.after(() => Promise.all(ids.map((ServiceID) => agent.put("catalog/deregister", { Node: NODE, ServiceID }))));
  const Check = { TTL: "1h", Status: "passing" };
  const definition = (ID, at) => ({ ID, Name: "fax", Address: `10.3.0.${at}`, Port: 4559, Check });
  await Promise.all(ids.map((id, at) => agent.put("agent/service/register?agentless", definition(id, at))));
}

export function agentlessTests() {
  browserTest("explains an agentless instance, and switches its maintenance mode", async (page, test) => {
    await register(test, 2);
    await visit(page, "services/fax");
    await see(row(page, "fax-1"), "no agent");
    await follow(page, "fax-1");
    await see(page.getByRole("region", { name: "Agentless" }), "registered with the cluster");
    await picture(page, "agentless-instance");
    await press(page, "Start maintenance");
    await submit(page, "Start maintenance", { Reason: "paper" });
    await see(page, "This instance is in maintenance");
    assert.equal((await agent.json("health/service/fax?passing")).length, 1);
    await press(page, "End maintenance");
    await submit(page, "End maintenance");
    await gone(page, "is in maintenance");
  });

  anonymousTest("deregisters an agentless instance with the permission for its service", async (page, test) => {
    await register(test, 2);
    const rules = `service "fax" { policy = "write" } node "${NODE}" { policy = "read" }`;
    await useToken(page, await agent.token("fax", rules));
    await visit(page, instanceRoute("fax-1"));
    await press(page, "Deregister");
    await submit(page, "Deregister instance");
    await see(page, "1 of 1 instance available");
    assert.deepEqual(
      (await agent.json("catalog/service/fax")).map((it) => it.ServiceID),
      ["fax-0"],
    );
  });

  browserTest("offers no deregistration of an instance that an agent would register again", async (page) => {
    await visit(page, "services/consul?node=server-1&instance=consul");
    await button(page, "Start maintenance").waitFor();
    assert.equal(await button(page, "Deregister").count(), 0);
  });

  browserTest("lets the server page and search the instances of the virtual node", async (page, test) => {
    await register(test, 120);
    await agent.put("agent/check/fail/service:fax-99?agentless&note=jammed");
    await visit(page, "nodes");
    await follow(page, "120 instances with no agent");
    await see(page, "120 instances, 1 not passing");
    await see(page.locator("tbody tr").first(), "jammed");
    await picture(page, "agentless-node");
    assert.equal(await button(page, "Start maintenance").count(), 0);
    await press(page, "Next");
    await see(page, "101–120 of 120");
    await gone(page, "jammed");
    assert.equal(await page.locator("tbody tr").count(), 20);
    await page.getByRole("searchbox").fill("10.3.0.117");
    await gone(page, "fax-98");
    await see(row(page, "fax-117"), "passing");
    assert.deepEqual(
      proxy.urls.filter((url) => url.includes(`node/${NODE}`)),
      [],
    );
  });

  browserTest("neither names the virtual node nor counts it as a machine", async (page, test) => {
    await register(test, 2);
    await agent.put("agent/check/fail/service:fax-1?agentless&note=jammed");
    await agent.put(`kv/fax/bound?check=${NODE}/service:fax-1`, "1");
    test.after(() => agent.call("DELETE", "kv/fax/bound"));
    const machines = (await agent.json("catalog/nodes")).length - 1;
    const expected = {
      overview: `on ${machines} node`,
      nodes: "2 instances with no agent",
      [`nodes/${NODE}`]: "jammed",
      "services?node=no+agent": "fax",
      "services/fax?search=no+agent": "fax-1",
      [instanceRoute("fax-1")]: "no agent",
      [instanceRoute("gone")]: "No such instance with no agent",
      "activity?node=no+agent": "with no agent",
      "kv/fax/bound?tab=health": "an instance with no agent",
    };
    for (const [route, text] of Object.entries(expected)) {
      await visit(page, route);
      await see(page, text);
      assert.doesNotMatch(`${await page.title()} ${await page.locator("body").innerText()}`, /_agentless/, route);
    }
  });

  browserTest("explains the sessions of the virtual node, and ends one", async (page) => {
    const { ID } = await agent.put("session/create", { Name: "dialer", Node: NODE, TTL: "600s" });
    await agent.put(`kv/fax/line?acquire=${ID}`, "1");
    await visit(page, "kv/fax/line");
    await see(page.getByRole("region", { name: "Lock" }), "no agent");
    await visit(page, `nodes/${NODE}?tab=sessions`);
    await see(page, "These sessions belong to no agent");
    await press(page, "End dialer");
    await submit(page, "End session");
    await see(page, "No sessions");
    await agent.call("DELETE", "kv/fax/line");
  });
}
