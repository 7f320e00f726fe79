// Example data for tests, screenshots and measurements.
import { generateKeyPairSync } from "node:crypto";
import { addIntentions } from "./intentions.js";
import { addHistory } from "./history-data.js";
import { addBackends } from "./backends.js";
import { addOutage } from "./outage.js";

export const range = (length) => Array.from({ length }, (_, at) => at);

const NODES = ["ams", "fra", "lon"].flatMap((site) => [1, 2, 3].map((number) => `${site}-app-${number}`));
const SERVICES = {
  billing: ["grpc", "v3"],
  checkout: ["http", "v2"],
  gateway: ["http", "public"],
  inventory: ["grpc"],
  mailer: [],
  postgres: ["v16"],
  redis: ["cache"],
  search: ["http"],
  web: ["http", "public"],
};
const FAILURES = {
  "checkout-1": ["critical", 'HTTP GET /health: 503 Service Unavailable\n{"database":"connection pool exhausted"}'],
  "postgres-2": ["critical", "dial tcp 10.0.1.18:8005: connection refused"],
  "search-0": ["warning", "index is 14 minutes behind"],
};
const SETTINGS = {
  currency: "EUR",
  database: { host: "postgres.service.consul", port: 5432, poolSize: 20 },
  features: { expressCheckout: true, giftCards: false },
  providers: ["card", "invoice"],
};
const RULES = `# The team's own settings and service
key_prefix "shop/checkout/" {
  policy = "write"
}
key "shop/checkout/api-key" {
  policy = "deny"
}
service "checkout" {
  policy = "write"
}
node_prefix "" {
  policy = "read"
}`;

export function register(agent, Node, Service, ID, Status, Output) {
  return agent.put("catalog/register", {
    Node,
    Address: `10.0.1.${11 + NODES.indexOf(Node)}`,
    Service: { ID, Service, Tags: SERVICES[Service], Port: 8000 + Object.keys(SERVICES).indexOf(Service) },
    Check: { CheckID: ID, ServiceID: ID, Name: "Readiness", Status, Output },
  });
}

async function addCatalog(agent) {
  for (const [at, service] of Object.keys(SERVICES).entries()) {
    for (const instance of range(3)) {
      const id = `${service}-${instance}`;
      await register(agent, NODES[(at + instance) % NODES.length], service, id, ...(FAILURES[id] ?? ["passing", "OK"]));
    }
  }
  const Check = { Name: "Disk space", Status: "warning", Output: "/var/lib is 91% full" };
  await agent.put("catalog/register", { Node: NODES[8], SkipNodeUpdate: true, Check });
  for (const [at, Node] of NODES.entries()) {
    const [site, rack] = [Math.floor(at / 3) * 2, at * 2.2];
    const Vec = [Math.cos, Math.sin].map((wave) => wave(site) * 0.005 + wave(rack) * 0.0012).concat(Array(6).fill(0));
    await agent.put("coordinate/update", { Node, Coord: { Vec, Error: 0.2, Adjustment: 0, Height: 0.0001 } });
  }
}

async function addKeys(agent) {
  const values = {
    "settings.json": JSON.stringify(SETTINGS, null, 2),
    "limits.yaml": "# per customer\nrequests: 100\n",
    "flags/new-basket": "true",
    "templates/receipt": "Thank you for your order",
    version: "2.14.1",
  };
  for (const [name, value] of Object.entries(values)) await agent.put(`kv/shop/checkout/${name}`, value);
  const session = await agent.put("session/create", { Name: "checkout-election" });
  await agent.put(`kv/shop/checkout/leader?acquire=${session.ID}`, "checkout-0");
}

/** Adds a small shop. Returns every kind of page: its name, its route, and a text that shows that it has loaded. */
export async function addShop(agent) {
  await addCatalog(agent);
  await addOutage(agent);
  await addIntentions(agent);
  await addKeys(agent);
  const { AccessorID, Policies } = await agent.token("checkout-team", RULES);
  const role = await agent.put("acl/role", { Name: "developer", Description: "Works on the shop", Policies });
  await agent.put("acl/token", { Description: "Laptop of Grace", Roles: [{ ID: role.ID }] });
  const key = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({ type: "spki", format: "pem" });
  await agent.put("acl/auth-method", { Name: "ci", Type: "jwt", Config: { JWTValidationPubKeys: [key] } });
  await agent.put("acl/binding-rule", { AuthMethod: "ci", BindType: "role", BindName: "developer" });
  return [
    ["overview", "overview", "connection refused"],
    ["activity", "activity?service=payments", "Status over time"],
    ["services", "services", "inventory"],
    ["service", "services/checkout", "· for"],
    ["instance", "services/payments?node=lon-app-1&instance=payments-1", "Last changes"],
    ["in-maintenance", "services/tax?node=fra-app-3&instance=tax-2", "is in maintenance"],
    ["nodes", "nodes", "lon-app-1"],
    ["node", "nodes/lon-app-3", "· for"],
    ["node-checks", "nodes/fra-app-4?tab=checks", "Last changes"],
    ["node-sessions", "nodes/server-1?tab=sessions", "checkout-election"],
    ["keys", "kv/shop/checkout/", "settings.json"],
    ["editor", "kv/shop/checkout/settings.json/edit", "Valid JSON"],
    ...(await addHistory(agent)),
    ...(await addBackends(agent)),
    ["servers", "servers", "Failure tolerance"],
    ["agents", "agents", "Servers alive"],
    ["metrics", "metrics", "Mean latency"],
    ["load", "load", "Largest folders and keys"],
    ["latency", "latency", "From ams-app-1"],
    ["snapshots", "snapshots", "No snapshots are scheduled"],
    ["intentions", "intentions?from=web&to=payments", "may not call"],
    ["connections", "services/payments?tab=connections", "Charges cards"],
    ["certificates", "certificates", "Trust domain"],
    ["tokens", "tokens", "checkout-team"],
    ["token", `tokens/${AccessorID}?search=shop/checkout/version`, "key: write"],
    ["policy", `policies/${Policies[0].ID}`, "The rules are valid"],
    ["new-policy", "policies/~new", "Start from a template"],
    ["new-token", "tokens/~new", "global-management"],
    ["role", `roles/${role.ID}`, "Laptop of Grace"],
    ["auth-method", "auth-methods/ci", "role: developer"],
  ];
}

/** 5,000 services with 20,000 instances and checks on 500 nodes. One instance of service-4999 is critical. */
export async function addLargeCatalog(agent) {
  await agent.apply(
    range(500).map((at) => ({ Node: { Verb: "set", Node: { Node: `host-${at}`, Address: "10.1.0.1" } } })),
  );
  const instance = (at) => {
    const [Node, ID] = [`host-${at % 500}`, `instance-${at}`];
    const Service = { ID, Service: `service-${Math.floor(at / 4)}`, Tags: ["http"] };
    const [Status, Output] = at === 19_999 ? ["critical", "out of memory"] : ["passing", "OK"];
    const Check = { Node, CheckID: ID, ServiceID: ID, Name: "Readiness", Status, Output };
    return [{ Service: { Verb: "set", Node, Service } }, { Check: { Verb: "set", Check } }];
  };
  await agent.apply(range(20_000).flatMap(instance));
}

export function addLargeFolder(agent, folder, keys) {
  return agent.apply(range(keys).map((at) => ({ KV: { Verb: "set", Key: `${folder}key-${at}`, Value: "eA==" } })));
}

/** JSON of 500 kB in 10,000 lines. */
export const LARGE_VALUE = JSON.stringify(
  range(10_000).map((at) => `line ${at} `.padEnd(44, "x")),
  null,
  2,
);
