import assert from "node:assert/strict";
import { until } from "./support/agent.js";
import { button, follow, gone, press, row, see, submit } from "./support/browser.js";
import { agent, browserTest, visit } from "./support/fixture.js";

const NODE = "print-1";

/** Registers an instance and its check on a node that is removed after the test. */
function register(test, Service, Check) {
  test.after(() => agent.put("catalog/deregister", { Node: NODE }));
  const check = { CheckID: `check:${Service.ID}`, ServiceID: Service.ID, Name: "Ready", Status: "passing", ...Check };
  return agent.put("catalog/register", { Node: NODE, Address: "10.2.0.1", Service, Check: check });
}

const printer = (number) => ({ ID: `printer-${number}`, Service: "printer", Port: 631 });

export function instanceTests() {
  browserTest("links to the dashboard of a service, with its name escaped", async (page, test) => {
    await register(test, { ID: "odd", Service: "a&b" });
    await visit(page, "services/a%26b");
    const dashboard = page.getByRole("link", { name: "Open dashboard" });
    assert.equal(await dashboard.getAttribute("href"), "https://grafana.example/d?s=a%26b&dc=dc1");
  });

  browserTest("shows a service whose name is a URL", async (page, test) => {
    await register(test, { ID: "probe-1", Service: "https://shop.example/ping" });
    await visit(page, "services");
    await follow(page, "https://shop.example/ping");
    await row(page, "probe-1").waitFor();
  });

  browserTest("shows the notes, ID, type, target, whole output and last changes of a check", async (page, test) => {
    const Output = `beginning ${"frame ".repeat(100)}hidden middle ${"frame ".repeat(100)}paper jam`;
    const Notes = "See https://wiki.example.com/printer. Not javascript:alert(1) or <a href=//x>this</a>";
    await register(test, printer(1), { Type: "tcp", Output: "TCP connect 10.2.0.1:631: Success" });
    await register(test, printer(1), { Type: "tcp", Status: "critical", Output, Notes });
    await visit(page, "services/printer");
    assert.match(await row(page, "printer-1").locator("summary").innerText(), /^beginning .* … .* paper jam$/);

    await follow(page, "printer-1");
    const card = page.locator(".check-card");
    assert.equal(await card.locator("pre").innerText(), Output);
    assert.deepEqual(await card.locator("dd").allInnerTexts(), ["check:printer-1", "tcp", "10.2.0.1:631"]);
    assert.deepEqual(await card.locator("li .badge").allInnerTexts(), ["critical", "passing"]);
    const links = await card.getByRole("link").evaluateAll((all) => all.map(({ href, rel }) => [href, rel]));
    assert.deepEqual(links, [["https://wiki.example.com/printer", "noopener noreferrer"]]);
    await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
    await press(card, "Copy the output");
    await see(page, "Copied the output");
    assert.equal(await page.evaluate(() => navigator.clipboard.readText()), Output);

    await agent.put("catalog/deregister", { Node: NODE, ServiceID: "printer-1" });
    await see(page, `No such instance on ${NODE}`);
  });

  browserTest("shows versions of the configuration, a refusal and a stopped rollout", async (page, test) => {
    const publish = (number, Notes) =>
      register(test, printer(number), { CheckID: `service:printer-${number}:config`, Name: "Configuration", Notes });
    const running = { Prefix: "config/printer/", Version: "0a1b2c", Index: 5 };
    await publish(1, JSON.stringify({ ...running, Refused: { Version: "ffeedd", Reason: "<b>no such tray</b>" } }));
    await publish(2, JSON.stringify({ ...running, Stopped: { Reason: "printer-1 has refused it" } }));
    await publish(3, "null");
    await visit(page, "services/printer");
    const refusal = page.getByRole("region", { name: "Refused configuration" });
    await see(refusal, "printer-1 refused version ffeedd of config/printer/");
    await see(page.getByRole("region", { name: "Stopped rollout" }), "has stopped before printer-2");
    await see(row(page, "printer-2"), "0a1b2c");
    await see(row(page, "printer-2"), "No checks");
    await see(row(page, "printer-3"), "1 passing check");

    await follow(refusal, "printer-1");
    await see(page, "version 0a1b2c of config/printer/");
    await see(refusal, "<b>no such tray</b>");
    assert.doesNotMatch(await page.locator("main").innerText(), /"Version"/);
  });

  browserTest("shows probation, a local fault and refusals that outlive later versions", async (page, test) => {
    const publish = (number, fields) => {
      const Notes = JSON.stringify({ Prefix: "config/printer/", Proven: { Version: "0a1b2c" }, ...fields });
      return register(test, printer(number), { CheckID: `service:printer-${number}:config`, Name: "Config", Notes });
    };
    await publish(1, { Version: "3d4e5f", AlsoRefused: [{ Version: "ffeedd" }, null] });
    await publish(2, { Version: "0a1b2c", AlsoRefused: "none", Fault: "the disk is full" });
    await visit(page, "services/printer");
    await see(row(page, "printer-1"), "on probation");
    assert.doesNotMatch(await row(page, "printer-2").innerText(), /probation/);
    await see(page, "Versions of config/printer/ that stay refused: ffeedd");
    await see(page.getByRole("region", { name: "Local fault" }), "printer-2 cannot load changes");
  });

  browserTest("counts the checks of a sidecar for its instance", async (page, test) => {
    const Proxy = { DestinationServiceName: "printer", DestinationServiceID: "printer-2" };
    const sidecar = { ID: "envoy-2", Service: "printer-proxy", Kind: "connect-proxy", Port: 21_000, Proxy };
    for (const number of [1, 2]) await register(test, printer(number));
    await register(test, sidecar, { Status: "critical", Output: "listener is closed" });
    for (const route of [`nodes/${NODE}`, "services/printer"]) {
      await visit(page, route);
      await see(row(page, "printer-2"), "listener is closed");
      assert.deepEqual(await page.locator("tbody .badge").allInnerTexts(), ["critical", "passing"]);
    }
    await see(page, "1 of 2 instances available");
    await follow(page, "printer-2");
    await see(page.getByRole("region", { name: "Sidecar" }), "10.2.0.1:21000");
  });

  browserTest("finds the instance of a sidecar without regard to case, as the overview does", async (page, test) => {
    const Proxy = { DestinationServiceName: "Printer", DestinationServiceID: "PRINTER-1" };
    const sidecar = { ID: "envoy-1", Service: "printer-proxy", Kind: "connect-proxy", Port: 21_000, Proxy };
    await register(test, printer(1));
    await register(test, sidecar, { Status: "critical", Output: "listener is closed" });
    await visit(page, `nodes/${NODE}`);
    await see(page, "listener is closed");
    assert.deepEqual(await page.locator("tbody .badge").allInnerTexts(), ["critical"]);
  });

  browserTest("lists the sessions of a node, and ends one", async (page, test) => {
    await register(test, printer(1));
    await visit(page, `nodes/${NODE}?tab=sessions`);
    await see(page, "No sessions");
    const { ID } = await agent.put("session/create", { Name: "spooler", Node: NODE, NodeChecks: [], TTL: "600s" });
    await see(row(page, "spooler"), "600s");
    await press(page, "End spooler");
    await submit(page, "End session");
    await see(page, "No sessions");
    assert.deepEqual(await agent.json(`session/info/${ID}`), []);
  });

  browserTest("switches the maintenance mode that the agent of a node keeps", async (page) => {
    const check = async () => (await agent.json("agent/checks"))._node_maintenance;
    await visit(page, "nodes/server-1");
    await press(page, "Start maintenance");
    await submit(page, "Start maintenance", { Reason: "new disk" });
    await see(page, "This node is in maintenance");
    assert.equal((await check()).Notes, "new disk");
    await agent.put("agent/maintenance?enable=false");
    await gone(page, "This node is in maintenance");
  });

  browserTest("switches the maintenance mode of an instance and of a node", async (page, test) => {
    const available = async () => (await agent.json("health/service/printer?passing")).length;
    await register(test, printer(1));
    for (const [route, subject] of [
      [`services/printer?node=${NODE}&instance=printer-1`, "This instance"],
      [`nodes/${NODE}`, "This node"],
    ]) {
      await visit(page, route);
      await press(page, "Start maintenance");
      if (subject === "This instance") await see(page, "This is the last available instance of printer");
      await submit(page, "Start maintenance", { Reason: "toner & paper" });
      await see(page, `${subject} is in maintenance`);
      await see(page.getByRole("region", { name: "Maintenance" }), "toner & paper");
      assert.equal(await available(), 0);
      await press(page, "End maintenance");
      await submit(page, "End maintenance");
      await gone(page, "is in maintenance");
      await until("the instance to return", available);
      await button(page, "Start maintenance").waitFor();
    }
  });
}
