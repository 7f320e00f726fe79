import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { Agent, until } from "./support/agent.js";
import { field, follow, gone, press, row, see, submit } from "./support/browser.js";
import { agent, anonymousTest, browserTest, visit } from "./support/fixture.js";

const QUICK_PROBES = 'gossip_lan { probe_interval = "500ms" probe_timeout = "250ms" suspicion_mult = 2 }';

/** Answers the requests of a page for a path, for states that take a real cluster too long to reach. */
async function answer(page, test, path, json) {
  const matches = (url) => url.pathname.endsWith(`/v1/${path}`);
  await page.route(matches, (route) => route.fulfill({ json }));
  test.after(() => page.unroute(matches));
}

export function operatorTests() {
  browserTest("shows the release of each agent, to tokens that may read its node", async (page) => {
    const { Release, Commit } = (await agent.json("agent/self")).Config;
    for (const route of ["agents", "servers"]) {
      await visit(page, route);
      await see(row(page, "server-1"), `${Release} ${Commit}`);
    }
    assert.deepEqual(await (await fetch(`${agent.url}/v1/internal/ui/agents`)).json(), []);
  });

  browserTest("shows the load of a token and the largest folders, and limits the token", async (page) => {
    const greedy = await agent.token("greedy", 'key_prefix "bulky/" { policy = "read" }');
    const read = async () =>
      (await fetch(`${agent.url}/v1/kv/bulky/a/1`, { method: "GET", headers: { "X-Consul-Token": greedy.SecretID } }))
        .status;
    await agent.put("kv/bulky/a/1", "x".repeat(5000));
    await agent.put("kv/bulky/a/2", "x");
    await visit(page, "load");
    await until("the token's row", async () => (await read()) === 200 && row(page, "greedy").isVisible());

    await press(page, "Limit greedy");
    await page.getByLabel("Requests per second").fill("1");
    await submit(page, "Set limit");
    await until("a refusal", async () => (await read()) === 429);
    await follow(page, "bulky/");
    await see(row(page, "bulky/a/"), "5.02 kB");
    await press(page, "Remove the limit of greedy");
    await submit(page, "Remove");
    await see(page, "No token has a limit");
    assert.deepEqual(await Promise.all([read(), read(), read()]), [200, 200, 200]);
    await agent.call("DELETE", "kv/bulky/?recurse");
  });

  browserTest("names the cause of a sick server and the next step", async (page, test) => {
    const state = await agent.json("operator/autopilot/state");
    const Condition = { State: "stalled", Cause: "hung-disk", Detail: "for 3s", Advice: "check the volume" };
    Object.assign(state.Servers[state.Leader], { Healthy: false, Condition });
    await answer(page, test, "operator/autopilot/state", state);
    await visit(page, "servers");
    await see(page, "server-1 is degraded: hung-disk (for 3s). Next step: check the volume.");
    await see(row(page, "server-1"), "stalled");
  });

  anonymousTest("shows scheduled snapshots with their last result, and removes a failed agent", async (page, test) => {
    const data = await mkdtemp(`${tmpdir()}/ui-operator-`);
    const [server, failing, client] = [new Agent(), new Agent(), new Agent()];
    test.after(() => {
      [server, failing, client].forEach((started) => started.stop());
      return rm(data, { recursive: true, maxRetries: 5 });
    });
    const flags = ["-bind=127.0.0.1", "-hcl", "acl { enabled = false }"];
    const schedule = (name) =>
      `snapshot_agent { snapshot { interval = "10s" } local_storage { path = "${data}/${name}" } }`;
    // No interval is shorter. It passes once for both servers, while the client fails and is removed.
    await writeFile(`${data}/failing`, "no directory");
    await failing.start([...flags, "-dev", "-node=failing", "-hcl", schedule("failing")]);
    await server.start([...flags, "-dev", "-node=saving", "-hcl", schedule("saving"), "-hcl", QUICK_PROBES]);
    await server.ready();
    await client.start([...flags, "-node=lost", `-data-dir=${data}/client`, `-retry-join=${server.lanAddress}`]);
    await client.ready();
    assert.equal((await client.json("internal/ui/snapshot-schedule")).Node, "saving");
    assert.equal((await client.json("internal/ui/agents")).length, 2);
    assert.deepEqual(await client.json("agent/members?wan=1"), []);

    await page.goto(server.url);
    await follow(page, "Agents");
    await see(row(page, "lost"), (await client.json("agent/self")).Config.Release);
    client.stop();
    await see(page.locator("tbody tr").first(), "failed");
    await press(page, "Remove lost");
    await submit(page, "Remove");
    await see(row(page, "lost"), "left");
    await until("its removal from the catalog", async () => (await server.json("catalog/nodes")).length === 1);

    await follow(page, "Snapshots");
    await see(field(page, "Schedule"), "Every 10s");
    await see(field(page, "Last attempt"), "saved");
    await see(row(page, "consul-00000001-"), /\d k?B/);
    await until("the failure", async () => (await failing.json("internal/ui/snapshot-schedule")).Last.Error);
    await page.goto(failing.url);
    await follow(page, "Snapshots");
    await see(page, /The last scheduled snapshot failed on failing: .*NotDirectory/);
  });

  browserTest("draws no line across a gap in a chart, and warns of a full store", async (page, test) => {
    const { Series } = await agent.json("agent/metrics/history");
    const Times = [0, 10, 20, 30, 40, 50, 60, 110, 120].map((seconds) => 1_800_000_000 + seconds);
    for (const name of Object.keys(Series)) Series[name] = Times.map(() => null);
    Series.log_bytes = [5, 5, null, null, 5, null, 5, 5, 5];
    Object.assign(Series, { store_bytes: Times.map(() => 900), store_capacity_bytes: Times.map(() => 1000) });
    await answer(page, test, "agent/metrics/history", { Node: "server-1", Times, Series });
    await visit(page, "metrics");
    await see(field(page, "Stored data"), "Nearly full");
    await page.getByRole("img", { name: "Requests: no values" }).waitFor();
    const isDrawn = (plot, times) => {
      const canvas = plot.querySelector("canvas");
      const { offsetLeft, offsetWidth } = plot.querySelector(".u-over");
      return times.map((seconds) => {
        const x = Math.round(offsetLeft + (offsetWidth * seconds) / 120);
        const { data } = canvas.getContext("2d").getImageData(x, 0, 1, canvas.height);
        return data.some((red, at) => at % 4 === 0 && data[at + 2] - red > 100); // only the line is blue
      });
    };
    const chart = page.getByRole("img", { name: /Log size on disk/ });
    await until("two lines and a point", async () => {
      assert.deepEqual(await chart.evaluate(isDrawn, [5, 25, 40, 85, 115]), [true, false, true, false, true]);
      return true;
    });
  });

  browserTest("warns of old servers and unsupported Consul agents", async (page, test) => {
    const Unsupported = [{ Node: "edge-1", Reason: "mesh gateways are not supported" }];
    await answer(page, test, "operator/consul-clients", { Conflicts: ["old-1"], Unsupported });
    await visit(page, "servers");
    await see(page, "Consul servers run in the pool: old-1.");
    await see(page, "edge-1 (mesh gateways are not supported)");
  });

  browserTest("lists the datacenters, unreachable ones first", async (page, test) => {
    await visit(page, "servers");
    await see(page, "Failure tolerance");
    await gone(page, "Datacenters");
    const member = (dc, Status) => ({ Name: `server.${dc}`, Status, Tags: { dc } });
    await answer(page, test, "agent/members", [member("dc1", 1), member("dc2", 1), member("dc2", 4), member("dc3", 4)]);
    await visit(page, "overview");
    await visit(page, "servers");
    await see(row(page, "dc2"), "1 of 2");
    await see(page.locator("table").last().locator("tbody tr").first(), "unreachable");
  });
}
