import assert from "node:assert/strict";
import { names, problem } from "./on-call.js";
import { field, follow, gone, press, row, see } from "./support/browser.js";
import { register } from "./support/data.js";
import { agent, browserTest, visit } from "./support/fixture.js";

export function healthTests() {
  browserTest("shows what fails, since when and why, on the first page", async (page) => {
    await page.goto("");
    await see(problem(page, "postgres"), "connection refused");
    await problem(page, "checkout").getByText("503 Service Unavailable").first().click();
    await see(page, "connection pool exhausted");

    const before = Date.now();
    await register(agent, "ams-app-1", "billing", "billing-0", "critical", "<b>timed out</b>");
    await see(problem(page, "billing"), "<b>timed out</b>");
    const since = Date.parse(await problem(page, "billing").locator("time").getAttribute("datetime"));
    assert.ok(since >= before && since <= Date.now());
    await register(agent, "ams-app-1", "billing", "billing-0", "passing", "OK");
    await gone(page.locator(".problems"), "billing");
  });

  browserTest("names a service below its health threshold on the first page, and then its outage", async (page) => {
    await page.goto("");
    await agent.put("catalog/register", {
      Node: "fragile-1",
      Address: "10.0.9.1",
      Service: { Service: "fragile" },
      Check: { Name: "Readiness", ServiceID: "fragile", Status: "critical" },
    });
    await see(page, "0 of 1 instances of fragile pass. The threshold is 50%.");
    await agent.put("catalog/deregister", { Node: "fragile-1" });
    await gone(page, "Lookups ignore failing checks");

    await see(page, "The last instance of fragile was removed");
    await press(page, "Dismiss fragile");
    await page.getByRole("dialog").getByRole("button", { name: "Dismiss" }).click();
    await gone(page, "The last instance of fragile was removed");
  });

  browserTest("names a failing key on the first page", async (page) => {
    await page.goto("");
    await agent.put("kv/failing/b?check=server-1/absent", "b");
    await see(problem(page, "failing/b"), "The check is not in the catalog");
    await agent.put("txn", [{ KV: { Verb: "delete", Key: "failing/b" } }]);
    await gone(page.locator(".problems"), "failing/b");
  });

  browserTest("filters services by tag, node, health and name, and shows reasons in the list", async (page) => {
    await visit(page, "services");
    await see(row(page, "postgres"), "connection refused");
    await see(row(page, "web"), "Node lon-app-3 has a warning from “Disk space”");
    await field(page, "Tag").fill("http");
    assert.deepEqual(await names(page), ["checkout", "search", "web", "gateway"]);
    await field(page, "Node").fill("fra-app-1");
    await see(row(page, "gateway"), "gateway");
    assert.deepEqual(await names(page), ["checkout", "gateway"]);
    await press(page, "1 degraded");
    assert.deepEqual(await names(page), ["checkout"]);
    await field(page, "Search services").fill("gate");
    await see(page, "No service matches");
  });

  browserTest("follows the instances of a service", async (page) => {
    await visit(page, "services/mailer");
    await see(page, "3 of 3 instances available");
    await register(agent, "ams-app-1", "mailer", "mailer-new", "warning", "warming up");
    await see(row(page, "mailer-new"), "warming up");
    await follow(page, "ams-app-1");
    await see(page, "billing-0");
    await agent.put("catalog/deregister", { Node: "ams-app-1", ServiceID: "mailer-new" });
    await gone(page, "mailer-new");
  });

  browserTest("keeps columns readable next to a long name with markup", async (page) => {
    const name = `<b>a/b?#%${"x".repeat(200)}`;
    await register(agent, "ams-app-1", name, "odd", "critical", "odd output");
    await visit(page, "overview");
    const node = problem(page, "odd output").getByRole("link", { name: "ams-app-1" });
    assert.equal(await node.evaluate((link) => link.getClientRects().length), 1);
    await follow(page, name);
    await see(page, "10.0.1.11:");
    await agent.put("catalog/deregister", { Node: "ams-app-1", ServiceID: "odd" });
  });

  browserTest("reads from the selected datacenter", async (page) => {
    await page.goto("#/elsewhere/nodes");
    await see(page, "No path to datacenter");
    await page.getByRole("combobox").selectOption("dc1");
    await see(row(page, "lon-app-3"), "91% full");
  });
}
