// Example keys with checks and TTLs.

/** Returns their pages, as addShop does. */
export async function addBackends(agent) {
  const workers = { "eu-1": ["passing", "12 jobs in the queue"], "eu-2": ["warning", "4,180 jobs in the queue"] };
  for (const [name, [status, note]] of Object.entries(workers)) {
    await agent.put(`kv/backends/worker-${name}?check-ttl=24h`, "10.0.2.7:9000");
    await agent.put(`kv-heartbeat/backends/worker-${name}?${new URLSearchParams({ status, note })}`, "");
  }
  await agent.put("kv/backends/primary?tcp=127.0.0.1:9&interval=1m&ttl=12h", "127.0.0.1:9");
  await agent.put("kv/backends/drain-eu-2?ttl=50m", "true");
  return [
    ["keys-health", "kv/backends/", "4,180 jobs"],
    ["key-health", "kv/backends/primary/edit?tab=health", "Own check on"],
    ["key-lock", "kv/shop/checkout/leader/edit", "End session"],
  ];
}
