import assert from "node:assert/strict";
import { field, follow, gone, press, row, see } from "./support/browser.js";
import { register } from "./support/data.js";
import { agent, browserTest, visit } from "./support/fixture.js";

export const problem = (page, text) => page.locator(".problems > li", { hasText: text });
export const names = (page) => page.locator("tbody td:nth-child(2) > a").allInnerTexts();

const count = (page, condition) => page.getByRole("button", { name: new RegExp(`^\\d+ ${condition}$`) });

async function assertInView(locator) {
  const isInView = (element) => scrollY === 0 && element.getBoundingClientRect().bottom <= innerHeight;
  assert.ok(await locator.evaluate(isInView), `${locator} needs scrolling`);
}

export function onCallTests() {
  browserTest("finds the worst service and its cause without scrolling", async (page, test) => {
    const desktop = page.viewportSize();
    test.after(() => page.setViewportSize(desktop));
    for (const size of [desktop, { width: 390, height: 740 }]) {
      await page.setViewportSize(size);
      for (const [route, rows] of Object.entries({ overview: ".problems > li", services: "tbody tr" })) {
        await visit(page, route);
        const [first, second] = [0, 1].map((at) => page.locator(rows).nth(at));
        await see(first, "0 of 4");
        assert.match(await first.innerText(), /down\s+sms/);
        assert.match(await second.innerText(), /degraded\s+payments[^]*1 of 4/);
        await assertInView(first.getByText("certificate has expired").first());
      }
    }
  });

  browserTest("shows a dead node once, with the services that it affects", async (page) => {
    await visit(page, "overview");
    await see(page, "Node fra-app-4 is unreachable; 11 services are affected");
    assert.equal(await page.getByText("no reply from 10.0.1.20").count(), 1);
    assert.equal(await problem(page, "cart").count(), 1);
    await follow(page, "11 services");
    await see(row(page, "cart"), "2 of 3");
    assert.equal((await names(page)).length, 11);
  });

  browserTest("puts a node before the services that are down only because of it", async (page, test) => {
    test.after(() => agent.put("catalog/deregister", { Node: "lonely" }));
    const Check = { Name: "Power", Status: "critical" };
    await agent.put("catalog/register", { Node: "lonely", Address: "10.0.9.1", Service: { Service: "alone" }, Check });
    await visit(page, "overview");
    await see(page.locator(".problems > li").first(), "Node lonely fails “Power”; 1 service is affected");
    assert.match(await page.locator(".problems > li").nth(1).innerText(), /down\s+alone\s+0 of 1/);
  });

  browserTest("filters by the counts, and sorts by columns", async (page) => {
    await visit(page, "overview");
    await count(page, "maintenance").click();
    await gone(page.locator(".problems"), "sms");
    await see(problem(page, "tax"), "Loading the rates for 2027");

    await visit(page, "services");
    await count(page, "down").click();
    assert.deepEqual(await names(page), ["sms"]);
    await count(page, "down").click();
    await press(page, "Service");
    assert.deepEqual((await names(page)).slice(0, 2), ["accounts", "analytics"]);
    await press(page, "Service");
    assert.deepEqual((await names(page)).slice(0, 2), ["web", "tax"]);
    assert.equal(await page.locator("[aria-sort=descending]").innerText(), "Service");
    assert.match(page.url(), /sort=-service$/);
    await press(page, "Service");
    assert.deepEqual((await names(page)).slice(0, 2), ["sms", "payments"]);
  });

  browserTest("shows a failure and its recovery in the latest changes and the timeline", async (page, test) => {
    test.after(() => agent.put("catalog/deregister", { Node: "ams-app-1", ServiceID: "blip" }));
    await visit(page, "overview");
    const latest = page.getByRole("region", { name: "Latest changes" }).getByRole("listitem").first();
    const lane = page.getByRole("region", { name: "Last hour" }).locator("li", { hasText: "blip" });
    await register(agent, "ams-app-1", "blip", "blip", "critical", "timed out");
    await see(latest, "blip on ams-app-1 failed the check");
    await register(agent, "ams-app-1", "blip", "blip", "passing", "OK");
    await see(latest, "again after");
    assert.match(await lane.getByRole("img").getAttribute("aria-label"), /^critical .*, until /);
  });

  browserTest("offers neither a shortened output to copy nor a shortened address as a link", async (page, test) => {
    test.after(() => agent.put("catalog/deregister", { Node: "wordy" }));
    const Output = `${"start ".repeat(200)}MIDDLE${" end".repeat(200)}`;
    const Notes = `https://example.com/whole ${"a".repeat(470)} https://example.com/cut ${"b ".repeat(400)}`;
    const Check = { Name: "Log", ServiceID: "wordy", Status: "critical", Output, Notes };
    await agent.put("catalog/register", { Node: "wordy", Address: "10.0.9.2", Service: { Service: "wordy" }, Check });
    await visit(page, "services?search=wordy");
    await row(page, "wordy").locator("summary").click();
    assert.equal(await row(page, "wordy").getByRole("button").count(), 0);
    assert.deepEqual(await page.locator(".notes a").allInnerTexts(), ["https://example.com/whole"]);
    await follow(page, "Show the whole output");
    await see(page, "MIDDLE");
  });

  browserTest("lists a failing sidecar with its service", async (page, test) => {
    const Proxy = { DestinationServiceName: "meshed", DestinationServiceID: "meshed" };
    for (const ServiceID of ["meshed", "envoy"]) {
      test.after(() => agent.put("catalog/deregister", { Node: "ams-app-1", ServiceID }));
    }
    await register(agent, "ams-app-1", "meshed", "meshed", "passing", "OK");
    await agent.put("catalog/register", {
      Node: "ams-app-1",
      SkipNodeUpdate: true,
      Service: { Service: "envoy", Kind: "connect-proxy", Port: 21_000, Proxy },
      Check: { CheckID: "envoy", ServiceID: "envoy", Name: "Listener", Status: "critical" },
    });
    await visit(page, "services");
    await field(page, "Search services").fill("envoy");
    await see(row(page, "meshed"), "of the sidecar");
    await see(row(page, "meshed"), "0 of 1");
    assert.deepEqual(await names(page), ["meshed"]);
  });
}
