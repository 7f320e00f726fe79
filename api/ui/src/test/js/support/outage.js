// An outage in the example shop: a dead node, a service that is down, degraded ones, sidecars and maintenance.

/** An external node, because the leader removes a node with the check of an agent that is no member. */
const DEAD_NODE = "fra-app-4";
const ON_DEAD_NODE = "accounts analytics cart catalog coupons images orders pricing reviews shipping sms".split(" ");
const ELSEWHERE = "audit auth currency fraud ledger loyalty payments returns scheduler tax".split(" ");
const LIVE_NODES = ["ams-app-2", "ams-app-3", "fra-app-3", "lon-app-1", "lon-app-2"];
const WITH_SIDECARS = { cart: ["pricing", "catalog"], orders: ["payments", "sms"], payments: ["fraud", "ledger"] };
const NOTES = {
  sms: "Sends login codes. Runbook: https://wiki.example.com/runbooks/sms",
  payments: "Page the payments team. Runbook: https://wiki.example.com/runbooks/payments#pool",
};
const STACK = Array.from({ length: 30 }, (_, at) => `    at shop.payments.Pool.acquire(Pool.java:${120 + at})`);
const FAILURES = {
  sms: (url) =>
    `Get "${url}?probe=carrier&region=eu-central&timeout=2s": upstream https://api.carrier.example.com/v2/status` +
    " did not answer after 3 attempts: tls: failed to verify certificate: x509: certificate has expired",
  payments: (url) => [`HTTP GET ${url}: 500 Internal Server Error`, ...STACK, "Caused by: too many clients"].join("\n"),
};

function instance(Service, number) {
  const at = [...ON_DEAD_NODE, ...ELSEWHERE].indexOf(Service);
  const isOnDeadNode = number === 0 && ON_DEAD_NODE.includes(Service);
  const Node = isOnDeadNode ? DEAD_NODE : LIVE_NODES[(at + number) % LIVE_NODES.length];
  const [ID, Port] = [`${Service}-${number}`, 9000 + at];
  const url = `http://${Node}:${Port}/health`;
  const check = (Status, Output = Status === "passing" ? `HTTP GET ${url}: 200 OK` : FAILURES[Service](url)) => {
    const Definition = { HTTP: url, Interval: "10s", Timeout: "2s" };
    const fields = { Node, CheckID: `service:${ID}`, ServiceID: ID, Name: "Readiness", Type: "http", Definition };
    return setCheck({ ...fields, Notes: NOTES[Service], Status, Output });
  };
  const service = { ID, Service, Port, Tags: [`v${1 + (at % 3)}`], Meta: { version: `1.${at}.0` } };
  return { Node, service, check };
}

const setCheck = (Check) => ({ Check: { Verb: "set", Check } });
const setService = (Node, Service) => ({ Service: { Verb: "set", Node, Service } });

function sidecar({ Node, service }) {
  const ID = `${service.ID}-sidecar-proxy`;
  const Upstreams = WITH_SIDECARS[service.Service].map((name, at) => ({
    DestinationName: name,
    LocalBindPort: 7000 + at,
  }));
  const Proxy = { DestinationServiceName: service.Service, DestinationServiceID: service.ID, Upstreams };
  const Port = service.Port + 12_000;
  const Output = `TCP connect ${Node}:${Port}: Success`;
  return {
    Node,
    SkipNodeUpdate: true,
    Service: { ID, Service: `${service.Service}-sidecar-proxy`, Kind: "connect-proxy", Port, Proxy },
    Check: { CheckID: ID, ServiceID: ID, Name: "Sidecar listening", Type: "tcp", Status: "passing", Output },
  };
}

/** Adds 21 services to the nodes of the shop, and then breaks some of them. */
export async function addOutage(agent) {
  const ping = { Node: DEAD_NODE, CheckID: "externalNodeHealth", Name: "Ping", Status: "passing", Output: "OK" };
  await agent.put("catalog/register", { Node: DEAD_NODE, Address: "10.0.1.20", Check: ping });
  const instances = [...ON_DEAD_NODE, ...ELSEWHERE].flatMap((name) =>
    (name in FAILURES ? [0, 1, 2, 3] : [0, 1, 2]).map((number) => instance(name, number)),
  );
  await agent.apply(instances.flatMap(({ Node, service, check }) => [setService(Node, service), check("passing")]));
  for (const each of instances.filter(({ service }) => service.Service in WITH_SIDECARS)) {
    await agent.put("catalog/register", sidecar(each));
  }

  const { Node } = instance("tax", 2);
  const maintenance = { CheckID: "_service_maintenance:tax-2", Name: "Service Maintenance Mode", Type: "maintenance" };
  await agent.apply([
    setCheck({ ...maintenance, Node, ServiceID: "tax-2", Status: "critical", Notes: "Loading the rates for 2027" }),
  ]);
  await agent.apply([instance("auth", 1).check("warning", "429 Too Many Requests")]);
  await agent.apply([instance("auth", 1).check("passing")]);
  for (const status of ["critical", "passing", "critical", "passing"]) {
    await agent.apply([instance("payments", 1).check(status)]);
  }
  await agent.apply([1, 2, 3].map((number) => instance("payments", number).check("critical")));
  await agent.apply([setCheck({ ...ping, Status: "critical", Output: "no reply from 10.0.1.20 within 5s" })]);
  await agent.apply([1, 2, 3].map((number) => instance("sms", number).check("critical")));
}
