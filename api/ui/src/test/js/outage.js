// A real outage: three servers and a client agent with access control, and two of the servers are killed.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { accessibilityProblems } from "./shell.js";
import { Agent, MANAGEMENT, REPOSITORY, until } from "./support/agent.js";
import { field, gone, row, see } from "./support/browser.js";
import { anonymousTest, picture } from "./support/fixture.js";

/** Pages with stored data, and a text of each. */
const STORED = {
  overview: "1 of 3",
  activity: "The cluster lost its leader",
  services: "1 of 3",
  "services/consul": "1 of 3 instances",
  nodes: "0 of 1",
  "nodes/server-2": "Gossip reports this server as failed",
  "nodes/server-1?tab=sessions": "No sessions",
  "kv/app/": "blue",
  "kv/app/?tab=changes": "1 retained change",
  "kv/app/color/edit": "blue",
  "kv/app/color/edit?tab=history": "current",
  intentions: "billing",
  tokens: "Anonymous Token",
  policies: "global-management",
  roles: "on-call",
  "auth-methods": "No auth methods",
};
const OTHERS = {
  agents: "failed",
  metrics: "Memory",
  load: "app/",
  latency: "Latency",
  certificates: "Certificates",
  snapshots: "Only the leader knows this",
};

function consul(agent, ...words) {
  const env = { ...process.env, CONSUL_HTTP_ADDR: agent.url, CONSUL_HTTP_TOKEN: MANAGEMENT };
  return new Promise((resolve) =>
    execFile(`${REPOSITORY}consul`, words, { env }, (_, out, err) => resolve({ out, err })),
  );
}

export function outageTests() {
  anonymousTest("explains the loss of the majority, and shows stale data on every page", async (page, test) => {
    const data = await mkdtemp(`${tmpdir()}/ui-outage-`);
    const agents = [];
    test.after(() => {
      agents.forEach((started) => started.stop());
      if (process.env.SHOW_LOGS) agents.forEach(({ log }) => console.log(log));
      return rm(data, { recursive: true, maxRetries: 5 });
    });
    async function start(name, ...flags) {
      const join = agents.map((other) => `-retry-join=${other.lanAddress}`);
      const own = [`-node=${name}`, `-data-dir=${data}/${name}`, "-bind=127.0.0.1", "-ui", "-retry-interval=1s"];
      agents.push(await new Agent().start([...own, ...join, ...flags]));
      await until(`${name} to answer`, () => fetch(`${agents.at(-1).url}/ui/`));
      return agents.at(-1);
    }
    const settings = "kv_history { enabled = true } connect { enabled = true } performance { raft_multiplier = 2 }";
    const startServer = (name) => start(name, "-server", "-bootstrap-expect=3", "-hcl", settings);
    const survivor = await startServer("server-1");
    const doomed = [await startServer("server-2"), await startServer("server-3")];
    const client = await start("client");
    await until("three voters and the client", async () => {
      const { Servers } = await client.json("operator/raft/configuration");
      return Servers.filter(({ Voter }) => Voter).length === 3 && (await client.json("catalog/nodes")).length === 4;
    });
    await client.put("kv/app/color", "blue");
    await client.put("acl/role", { Name: "on-call" });
    await client.put("connect/intentions/exact?source=web&destination=billing", { Action: "allow" });
    const logIn = ([urls, secret]) => urls.forEach((url) => sessionStorage.setItem(`${url}/v1/ token`, secret));
    await page.addInitScript(logIn, [[survivor.url, client.url], MANAGEMENT]);
    await page.goto(`${survivor.url}/ui/#/dc1/kv/app/`);
    await see(page, "blue");

    doomed.forEach((server) => server.stop());
    await see(page, /data is stale: it is \d+ s old/);
    await see(page, "Unreachable servers: server-2, server-3.");
    await until("the survivor's log", () => /quorum is lost.*server-2,server-3/.test(survivor.log));

    for (const [name, agent] of Object.entries({ server: survivor, client })) {
      const open = async (route, text) => {
        await page.evaluate(() => document.querySelector("h1")?.setAttribute("data-previous", ""));
        const isSamePage = page
          .url()
          .split("?")[0]
          .endsWith(`/dc1/${route.split("?")[0]}`);
        await page.goto(`${agent.url}/ui/#/dc1/${route}`);
        await page.locator(isSamePage ? "h1" : "h1:not([data-previous])").waitFor();
        await see(page.locator("main > :not(.sticky)"), text);
        await see(page, "The cluster has no leader.");
        await gone(page, "Loading…");
      };
      const shoot = (route) => picture(page, `outage-${name}-${route.replace(/\W+/g, "-")}`);

      await open("servers", "1 of 3 voters answered");
      for (const dead of ["server-2", "server-3"]) await see(row(page, dead), "unreachable");
      await see(row(page, "server-1"), /^reachable/);
      await see(field(page, "Reachable voters"), "1 of 3");
      await shoot("servers");
      if (agent === survivor) assert.deepEqual(await accessibilityProblems(page, "servers"), []);
      for (const [route, text] of Object.entries({ ...STORED, ...OTHERS })) {
        // A client agent cannot check a token without a leader, so it refuses what it would answer itself.
        await open(
          route,
          agent === client && ["agents", "metrics", "load"].includes(route) ? "cannot check your token" : text,
        );
        if (route in STORED) await see(page, /data is stale: it is \d+ \w+ old/);
        if (route === "overview") await see(field(page, "Cluster faults"), "no answer from server-3");
        assert.equal(await page.getByText("No cluster leader").count(), 0, route);
        await shoot(route);
      }
    }

    const [doctor, peers, snapshot] = await Promise.all([
      consul(client, "doctor"),
      consul(client, "operator", "raft", "list-peers"),
      consul(client, "snapshot", "save", `${data}/a.snap`),
    ]);
    assert.deepEqual(doctor.out.match(/server-[23]/g).sort(), ["server-2", "server-3"], doctor.out);
    assert.match(peers.err, /server-2 at \S+ is unreachable/);
    assert.match(snapshot.err, /No cluster leader/);
    assert.doesNotMatch(client.log, /No known Consul servers/);
    assert.doesNotMatch(doctor.out + client.log + survivor.log, /\w\.\w+ on \/|no effect/);
    if (process.env.SHOW_LOGS) console.log(doctor.out, peers.err);

    // The server returns with its data, at other ports.
    await startServer("server-2");
    await page.goto(`${client.url}/ui/#/dc1/servers`);
    await gone(page, "The cluster has no leader.");
    // If the returned server leads, it has never seen the other one in gossip.
    await see(row(page, /server-3|\(unknown\)/), /unreachable|unhealthy/);
    await see(field(page, "Cluster faults"), "A server has failed");
    await picture(page, "outage-over");
    await page.goto(`${client.url}/ui/#/dc1/overview`);
    await see(page, /became the leader after .+ without one/);
  });
}
