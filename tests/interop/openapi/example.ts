// Uses the API through the types that openapi-typescript generates from /v1/agent/openapi.json.
import createClient from "openapi-fetch";
import type { paths } from "./target/api.js";

export async function run(baseUrl: string, token: string) {
  const client = createClient<paths, "application/json">({ baseUrl, headers: { "X-Consul-Token": token } });
  const key = "jobs/leader";

  const session = await client.PUT("/v1/session/create", { body: { TTL: "10m", NodeChecks: [] } });
  const lock = await client.PUT("/v1/kv/{key}", {
    params: { path: { key }, query: { acquire: session.data?.ID } },
    body: "me",
    bodySerializer: (value) => value,
  });
  const txn = await client.PUT("/v1/txn", { body: [{ KV: { Verb: "get", Key: key } }] });

  await client.PUT("/v1/catalog/register", {
    body: { Node: "app-1", Address: "192.0.2.1", Service: { Service: "web", Port: 80, Tags: ["a", "b"] } },
  });
  const instances = await client.GET("/v1/health/service/{service}", {
    params: { path: { service: "web" }, query: { passing: true, tag: ["a", "b"], index: 1, wait: "1s" } },
  });

  const powerless = await client.PUT("/v1/acl/token", { body: { Description: "without policies" } });
  const denied = await client.GET("/v1/acl/tokens", { headers: { "X-Consul-Token": powerless.data?.SecretID } });

  // @ts-expect-error: the generated types know that a port is a number
  await client.PUT("/v1/agent/service/register", { body: { Name: "web", Port: "eighty" } });

  return {
    locked: lock.data,
    value: atob(txn.data?.Results?.[0].KV?.Value ?? ""),
    port: instances.data?.[0].Service?.Port,
    denied: denied.response.status,
  };
}
