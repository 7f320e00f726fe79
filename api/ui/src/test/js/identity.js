import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { button, field, press, row, see, submit } from "./support/browser.js";
import { range } from "./support/data.js";
import { agent, anonymousTest, browserTest, useToken, visit } from "./support/fixture.js";
import { putIntention } from "./support/intentions.js";

const stored = (source, destination) =>
  agent.json(`connect/intentions/exact?source=${source}&destination=${destination}`);
const cleanUp = (test, ...destinations) =>
  test.after(() => Promise.all(destinations.map((name) => agent.call("DELETE", `config/service-intentions/${name}`))));
const choose = (page, action) => page.getByRole("radio", { name: action }).check();

export function identityTests() {
  browserTest("deny an intention and see it in the graph", async (page, test) => {
    cleanUp(test, "cashbook");
    await visit(page, "intentions");
    await press(page, "New intention");
    await submit(page, "Create", { Source: "teller", Destination: "cashbook", Description: "Books payments" });
    await row(page, "teller").getByRole("link", { name: "cashbook" }).click();
    const { ID } = await stored("teller", "cashbook");
    await press(page, "Allowed: teller → cashbook");
    await choose(page, "Deny");
    await submit(page, "Save");
    await button(page, "Denied: teller → cashbook").waitFor();
    const after = await stored("teller", "cashbook");
    assert.deepEqual([after.Action, after.ID, after.Description], ["deny", ID, "Books payments"]);
    await page.getByRole("list", { name: "Callers" }).getByRole("link", { name: "teller" }).click();
    await button(page.getByRole("list", { name: "Destinations" }), "Denied: teller → cashbook").waitFor();
  });

  browserTest("draws each call as the server decides it, with wildcards and upstreams", async (page, test) => {
    cleanUp(test, "hub", "vault", "wiki");
    test.after(() => agent.put("catalog/deregister", { Node: "graph-node" }));
    const Proxy = { DestinationServiceName: "hub", Upstreams: [{ DestinationName: "queue", LocalBindPort: 7000 }] };
    for (const Service of [{ Service: "queue" }, { Service: "hub-proxy", Kind: "connect-proxy", Port: 1, Proxy }]) {
      await agent.put("catalog/register", { Node: "graph-node", Address: "10.9.0.1", Service });
    }
    await putIntention(agent, "*", "hub", { Action: "deny" });
    await putIntention(agent, "Friend", "HUB", { Action: "allow" });
    await putIntention(agent, "*", "vault", { Action: "deny" });
    await putIntention(agent, "*", "wiki", { Action: "allow" });
    await visit(page, "services/hub?tab=connections");
    await button(page, "Denied: hub → queue").waitFor();
    const labels = await page.locator(".graph li button").evaluateAll((all) => all.map((it) => it.ariaLabel));
    assert.deepEqual(labels, [
      "Allowed: Friend → hub",
      "Denied: * → hub",
      "Denied: hub → queue",
      "Allowed: hub → redis",
      "Allowed: hub → wiki",
      "Denied: hub → *",
    ]);
    for (const label of labels) {
      const [, word, source, destination] = label.match(/(\w+): (.+) → (.+)/);
      const { Allowed } = await agent.json(`connect/intentions/check?source=${source}&destination=${destination}`);
      assert.equal(Allowed, word === "Allowed", label);
    }
  });

  browserTest("keeps the graph of a service with many callers small", async (page, test) => {
    cleanUp(test, "popular");
    const Sources = range(200).map((at) => ({ Name: `fan-${at}`, Action: at === 99 ? "deny" : "allow" }));
    await agent.put("config", { Kind: "service-intentions", Name: "popular", Sources });
    await visit(page, "services/popular?tab=connections");
    await button(page, "Denied: fan-99 → popular").waitFor();
    await press(page, "Show more (193)");
    await see(page, "153 more");
    assert.equal(await page.getByRole("list", { name: "Callers" }).getByRole("listitem").count(), 49);
  });

  browserTest("answers whether A may call B, and follows changes", async (page, test) => {
    cleanUp(test, "archive");
    await visit(page, "intentions");
    await field(page, "Calling service").fill("clerk");
    await field(page, "Called service").fill("archive");
    await see(page, "clerk may not call archive, by the default policy.");
    await putIntention(agent, "*", "archive", { Action: "allow" });
    await see(page, "clerk may call archive, by the intention * → archive.");
    await press(page, "Edit * → archive");
    await press(page, "Delete…");
    await see(page, "Afterwards, the default policy decides");
    await submit(page, "Delete");
    await see(page, "clerk may not call archive, by the default policy.");
  });

  browserTest("overwrites neither an existing intention, another change, nor HTTP rules", async (page, test) => {
    cleanUp(test, "portal");
    const Permissions = [{ Action: "allow", HTTP: { PathPrefix: "/public" } }];
    await agent.put("config", { Kind: "service-defaults", Name: "portal", Protocol: "http" });
    await putIntention(agent, "guest", "portal", { Permissions });
    await visit(page, "intentions");
    await press(page, "New intention");
    await submit(page, "Create", { Source: "Guest", Destination: "portal" });
    await see(page, "exists already");
    await press(page, "Cancel");
    await press(page, "Edit guest → portal");
    await submit(page, "Save", { Description: "Public pages" });
    await see(row(page, "guest"), "Public pages");
    assert.deepEqual((await stored("guest", "portal")).Permissions, Permissions);
    await press(page, "Edit guest → portal");
    await putIntention(agent, "guest", "portal", { Action: "deny" });
    await submit(page, "Save");
    await see(page, "Someone has changed");
    await press(page, "Cancel");
    assert.equal((await stored("guest", "portal")).Action, "deny");
  });

  browserTest("does not change the intention of web in place of that of default/web", async (page, test) => {
    cleanUp(test, "lookalike");
    const Sources = ["default/web", "web"].map((Name) => ({ Name, Action: "deny" }));
    await agent.put("config", { Kind: "service-intentions", Name: "lookalike", Sources });
    await visit(page, "intentions");
    await press(page, "Edit default/web → lookalike");
    await button(page, "Save").waitFor();
    assert.equal(await button(page, "Delete…").count(), 0);
    assert.ok(await button(page, "Save").isDisabled());
    await see(page, "consul config write");
    await press(page, "Cancel");
  });

  anonymousTest("names the rule that a token lacks to change an intention", async (page) => {
    await useToken(page, await agent.token("intention-reader", 'service "checkout" { policy = "write" }'));
    await visit(page, "services/checkout?tab=connections");
    await press(page, "Allowed: web → checkout");
    await see(page, 'service "checkout" { policy = "read" intentions = "write" }');
    assert.ok(await button(page, "Save").isDisabled());
  });

  browserTest("shows when certificates expire, also after a rotation", async (page) => {
    await visit(page, "certificates");
    await see(row(page, "Active root"), "Valid");
    const Config = { PrivateKeyType: "ec", PrivateKeyBits: 384, RootCertTTL: "400000h" };
    await agent.put("connect/ca/configuration", { Provider: "consul", Config });
    const active = (await agent.json("connect/ca/roots")).Roots.find((root) => root.Active);
    const expiry = (pem) => new Date(new X509Certificate(pem).validTo).toISOString().slice(0, 16).replace("T", " ");
    await see(row(page, "Active root"), expiry(active.RootCert)); // after 2049, which has another encoding
    await see(row(page, "Cross-signed root"), expiry(active.IntermediateCerts[0]));
    await see(page, "Trusted for a limited time");
  });

  anonymousTest("warns before a certificate expires", async (page) => {
    const { Roots } = await agent.json("connect/ca/roots");
    const expiry = Date.parse(Roots.find((root) => root.Active).NotAfter);
    await page.clock.setFixedTime(expiry - 10.5 * 86_400_000);
    await useToken(page, await agent.put("acl/token", {}));
    await visit(page, "certificates");
    await see(row(page, "Active root"), "Expires soon");
    await see(row(page, "Active root"), "in 10 days");
  });

  browserTest("shows when the agent's certificate expires", async (page, test) => {
    const Gauges = [{ Name: "consul.server-1.agent.tls.cert.expiry", Value: -3.5 * 3600 }];
    await page.route("**/v1/agent/metrics", (route) => route.fulfill({ json: { Gauges } })); // the agent has no TLS
    test.after(() => page.unrouteAll());
    await visit(page, "intentions"); // a page of certificates that is open already keeps its metrics for a minute
    await visit(page, "certificates");
    await see(row(page, "Agent server-1"), "Expired");
    await see(row(page, "Agent server-1"), "3 hours ago");
  });
}
