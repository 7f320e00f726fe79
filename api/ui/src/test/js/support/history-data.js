// Example changes of keys, by several tokens.

const encode = (text) => Buffer.from(text).toString("base64");

const settings = (changes) =>
  JSON.stringify(
    {
      provider: "card-gateway",
      endpoint: "https://pay.example.com/v2",
      timeoutMillis: 3000,
      retries: 3,
      currencies: ["EUR", "GBP"],
      database: { host: "postgres.service.consul", port: 5432, poolSize: 40 },
      logLevel: "info",
      ...changes,
    },
    null,
    2,
  );

/** Returns the pages that show them. */
export async function addHistory(agent) {
  const pipeline = await agent.token("deploy-pipeline", 'key_prefix "shop/payments/" { policy = "write" }');
  const grace = await agent.put("acl/token", { Description: "Grace (on call)", Policies: pipeline.Policies });
  async function as({ SecretID }, method, path, body) {
    const response = await fetch(`${agent.url}/v1/${path}`, { method, body, headers: { "X-Consul-Token": SecretID } });
    if (!response.ok) throw new Error(`${method} ${path}: ${await response.text()}`);
  }
  function deploy(message, values) {
    const Set = Object.entries(values).map(([name, text]) => ({ Key: `shop/payments/${name}`, Value: encode(text) }));
    return as(
      pipeline,
      "PUT",
      `kv-sync/shop/payments/?message=${encodeURIComponent(message)}`,
      JSON.stringify({ Set }),
    );
  }
  const first = { "config.json": settings({ currencies: ["EUR"], retries: 2 }), "flags/fallback": "true" };
  await deploy("Release 4.1.0", { ...first, version: "4.1.0" });
  await deploy("Release 4.2.0: accept pounds", { "config.json": settings({ retries: 2 }), version: "4.2.0" });
  await as(grace, "PUT", "kv/shop/payments/config.json", settings({}));
  await as(grace, "DELETE", "kv/shop/payments/flags/fallback");
  const database = { host: "postgres.service.consul", port: 5432, poolSize: 4 };
  await deploy("Release 4.3.0: tune the database pool", {
    "config.json": settings({ timeoutMillis: 300, database }),
    "flags/wallets": "true",
    version: "4.3.0",
  });
  return [
    ["history", "kv/shop/payments/config.json/edit?tab=history", "Undo this change"],
    ["changes", "kv/shop/payments/?tab=changes", "Grace (on call)"],
  ];
}
