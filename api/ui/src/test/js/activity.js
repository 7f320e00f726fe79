import assert from "node:assert/strict";
import { accessibilityProblems } from "./shell.js";
import { until } from "./support/agent.js";
import { field, follow, gone, press, see } from "./support/browser.js";
import { range, register } from "./support/data.js";
import { agent, anonymousTest, browserTest, picture, useToken, visit } from "./support/fixture.js";

const ACTIVITY = /\/v1\/activity\?/;
const MINUTE = 60_000;

const events = (page) => page.locator(".event");
const sentences = async (page) => events(page).locator("p:first-child").allInnerTexts();
const strip = (page, name) => page.locator(".lane", { hasText: name }).getByRole("img");
const described = (page, name) => strip(page, name).getAttribute("aria-label");

/** Answers the page's queries of the log with these rows, which a real cluster would need hours for. */
async function replaceLog(page, test, rows, fields = {}) {
  const empty = { Node: "", ServiceName: "", ServiceID: "", CheckID: "", Key: "", From: "", To: "", Reason: "" };
  const Rows = rows.map(({ ago, ...row }, at) => {
    return { ID: at + 1, Index: at + 1, Time: new Date(Date.now() - ago).toISOString(), ...empty, ...row };
  });
  await replaceResponse(page, test, { json: { Rows, More: false, Gap: false, ...fields } });
}

async function replaceResponse(page, test, response) {
  await visit(page, "nodes");
  await page.route(ACTIVITY, (route) => route.fulfill(response));
  test.after(() => page.unroute(ACTIVITY));
}

export function activityTests() {
  browserTest("shows the length and the heaviest callers of an overload", async (page, test) => {
    const [From, To] = [3, 1].map((minutes) => new Date(Date.now() - minutes * MINUTE).toISOString());
    const Reason = "refused 7 writes; heaviest callers: 10.0.0.9 (80/s)";
    await replaceLog(page, test, [{ ago: MINUTE / 2, Kind: "overload", Node: "s1", From, To, Failure: true, Reason }]);
    await visit(page, "activity");
    await see(page, "Server s1 was overloaded for 2");
    await see(page, Reason);
  });

  browserTest("shows a refused configuration", async (page, test) => {
    const instance = { Node: "n1", ServiceName: "web", ServiceID: "web-1" };
    await replaceLog(page, test, [{ ago: MINUTE, Kind: "refusal", ...instance, Key: "app/", To: "ffeedd" }]);
    await visit(page, "activity");
    await see(page, "refused version ffeedd of app/");
  });

  browserTest("shows live that a failure followed the change of a key", async (page, test) => {
    test.after(() => agent.put("catalog/deregister", { Node: "ams-app-1", ServiceID: "notifier-1" }));
    test.after(() => agent.call("DELETE", "kv/notifier/host"));
    await register(agent, "ams-app-1", "notifier", "notifier-1", "passing", "OK");
    await visit(page, "services/notifier");
    await follow(page, "Show activity");
    await see(page, "was registered");
    assert.match(page.url(), /activity\?service=notifier$/);

    await agent.put("kv/notifier/host", "typo");
    await register(agent, "ams-app-1", "notifier", "notifier-1", "critical", "unknown host");
    await register(agent, "ams-app-1", "notifier", "notifier-1", "passing", "OK");
    await see(page, "again after");
    await see(page, "Key notifier/host");

    const [recovery, failure, change] = await sentences(page);
    assert.match(
      recovery,
      /^Instance notifier-1 of notifier on ams-app-1 passed the check “notifier-1” again after \d/,
    );
    assert.match(failure, /failed the check “notifier-1”$/);
    assert.match(change, /^Key notifier\/host was created by /);
    await see(events(page).nth(1), "unknown host");
    // The strip also follows the health of the present, which another query reads.
    await until("the recovery", async () =>
      /^critical \d+ m?s, from .*, until /.test(await described(page, "notifier-1")),
    );
    assert.match(await described(page, "notifier/host"), /^created at /);
    assert.equal(await page.getByText("Instance payments").count(), 0);
  });

  browserTest("lists a key that changes all the time once, unless it is selected", async (page, test) => {
    await replaceLog(page, test, []);
    for (const value of range(12)) await agent.put("kv/busy/counter", `${value}`);
    test.after(() => agent.call("DELETE", "kv/busy/counter"));
    await visit(page, "activity");
    await see(page, "It changes often");
    assert.equal(await events(page).filter({ hasText: "busy/counter" }).count(), 1);
    await visit(page, "activity?key=busy/");
    await see(page, "12 events");
  });

  browserTest("keeps the range and the selection in the address", async (page) => {
    await visit(page, "activity");
    await field(page, "Node").fill("fra-app-4");
    await page.getByRole("combobox", { name: "Range" }).selectOption("24 hours");
    await gone(page, "on lon-app-1");
    await page.reload();
    await see(page, "Node fra-app-4 became unreachable");
    assert.match(page.url(), /node=fra-app-4&range=24h$/);
    // The instance has no row of its own for that.
    assert.match(await described(page, "sms-0"), /^critical/);

    await events(page).first().getByRole("link").first().press("Enter");
    await page.waitForURL(/node=fra-app-4&range=5m&until=/);
    await page.getByLabel("Until").fill("2020-01-01T00:00");
    await see(page, "Nothing is recorded for this range");
    await press(page, "Follow live");
    await page.waitForURL(/range=5m$/);
  });

  browserTest("ends the strips of a node and its instances when it is deregistered", async (page) => {
    const Check = { Name: "Ready", ServiceID: "brief", Status: "critical", Output: "refused" };
    await agent.put("catalog/register", { Node: "gone", Address: "10.0.9.3", Service: { Service: "brief" }, Check });
    await agent.put("catalog/deregister", { Node: "gone" });
    await visit(page, "activity?node=gone");
    await see(page, "Node gone was deregistered");
    assert.match(await described(page, "brief"), /^critical \d+ m?s, from .*, until /);
  });

  browserTest("finds a removed service by a part of its name, and shows that its node had failed", async (page) => {
    const node = { Node: "burnt", Address: "10.0.9.4" };
    await agent.put("catalog/register", { ...node, Service: { Service: "invoices" } });
    await agent.put("catalog/register", { ...node, Check: { Name: "Power", Status: "critical", Output: "no power" } });
    await agent.put("catalog/deregister", { Node: "burnt" });
    await visit(page, "activity?service=VOIC");
    await follow(page, "invoices");
    await see(page, "no power");
    assert.match(await described(page, "invoices"), /^critical \d+ m?s, from .*, until /);
    await visit(page, "activity?node=urn");
    await follow(page, "burnt");
    await see(page, "Node burnt was deregistered");
  });

  browserTest("places the loss of the leader before what was recorded after it", async (page, test) => {
    await replaceLog(page, test, [
      { ago: 20 * MINUTE, Kind: "lock", Key: "jobs/lock", From: "held", To: "released", Failure: true },
      { ago: 10 * MINUTE, Kind: "leader", From: "a", To: "b", Leaderless: "3m12.5s" },
    ]);
    await visit(page, "activity?key=jobs/");
    await see(page, "3 events");
    assert.deepEqual(await sentences(page), [
      "b became the leader after 3 min 12 s without one",
      "The cluster lost its leader a",
      "The lock on jobs/lock was lost",
    ]);
    assert.match(await described(page, "Leader"), /^a leads, until .*; no leader 3 min 12 s, .*; b leads, from /);
    await visit(page, "overview");
    assert.match(await described(page, "Leader"), /no leader 3 min/);
  });

  browserTest("shows a failure that is older than the range, and says what the log has dropped", async (page, test) => {
    const CompleteSince = new Date(Date.now() - MINUTE).toISOString();
    await replaceLog(page, test, [], { Gap: true, CompleteSince });
    await visit(page, "activity?service=sms");
    await see(page, "The log has dropped rows");
    assert.match(await described(page, "sms-1"), /^critical/);
  });

  browserTest("draws a bounded part of 10,000 rows, the failing subjects first", async (page, test) => {
    const rows = range(10_000).map((at) => {
      const subject = at % 2 ? 0 : at;
      const [From, To] = at % 4 === 1 || at === 2 ? ["passing", "critical"] : ["critical", "passing"];
      const names = { Node: "host", ServiceName: `many-${subject}`, ServiceID: `many-${subject}`, CheckID: "ready" };
      return { ago: (10_000 - at) * 200, Kind: "check", ...names, From, To };
    });
    await replaceLog(page, test, rows, { More: true });
    await visit(page, "activity?node=host");
    await see(page, "the latest 10,000 rows");
    await see(page, "and 4,950 more services");
    assert.equal(
      await page
        .locator(".lane", { hasText: "many-" })
        .first()
        .innerText()
        .then((it) => it.split(" ")[0]),
      "many-2",
    );
    assert.equal(await events(page).count(), 100);
    assert.ok((await page.locator(".strips *").count()) < 5000);
    assert.deepEqual(await accessibilityProblems(page, "activity"), []);
    await picture(page, "activity-large");
    await follow(page, "Show earlier events");
    await page.waitForURL(/node=host&until=/);
  });

  browserTest("says how to switch the log on", async (page, test) => {
    await replaceResponse(page, test, {
      status: 400,
      headers: { "X-Consul-Error-Kind": "disabled" },
      body: "any text",
    });
    for (const route of ["activity", "overview"]) {
      await visit(page, route);
      await see(page, "activity { enabled = true }");
    }
    await see(page, "certificate has expired");
  });

  anonymousTest("names the rules that a token lacks if it sees no activity", async (page) => {
    await useToken(page, await agent.token("no-activity", 'key "unused" { policy = "read" }'));
    await visit(page, "activity");
    await see(page, "You see only what your token may read");
    assert.equal(await events(page).count(), 0);
  });

  browserTest("counts a critical key as down, and shows it in the last hour", async (page, test) => {
    test.after(() => agent.call("DELETE", "kv/cron/backup"));
    await agent.put("kv/cron/backup?check-ttl=1h", "");
    await agent.put("kv-heartbeat/cron/backup?status=critical&note=disk+full", "");
    const { Critical } = await agent.json("internal/ui/folder-health");
    await visit(page, "overview");
    await see(page, "health-checked key");
    await press(page, `${Critical + 1} down`); // and the service sms
    await see(page.locator(".problems").last(), "cron/backup");
    assert.match(await described(page.getByRole("region", { name: "Last hour" }), "cron/backup"), /critical/);
  });
}
