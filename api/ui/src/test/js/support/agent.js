// A real agent on free ports of the loopback address, which denies requests without a token.
import { spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { request } from "node:http";
import { setTimeout } from "node:timers/promises";
import { fileURLToPath } from "node:url";

export const MANAGEMENT = randomUUID();
export const TIMEOUT_MILLIS = 90_000;
export const REPOSITORY = fileURLToPath(new URL("../../../../../..", import.meta.url));
const THRESHOLDS = 'health_thresholds { services { fragile = "50%" } }';
process.setMaxListeners(50); // each agent is stopped at the exit

/** Waits until the condition returns something true without throwing. */
export async function until(what, condition) {
  let cause;
  for (const deadline = Date.now() + TIMEOUT_MILLIS; Date.now() < deadline; await setTimeout(50)) {
    try {
      if (await condition()) return;
    } catch (error) {
      cause = error;
    }
  }
  throw new Error(`timed out waiting for ${what}`, { cause });
}

/** Lets a server listen on a free port, and returns the port. */
export async function listen(server) {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server.address().port;
}

export class Agent {
  #process;
  #reservation;
  /** The warnings and errors of the process. */
  log = "";

  async start(flags = ["-dev", "-node=server-1", "-hcl", THRESHOLDS]) {
    this.#reservation = spawn("python3", [`${REPOSITORY}tests/testkit/ports.py`]);
    this.#reservation.stderr.pipe(process.stderr);
    const signal = AbortSignal.timeout(TIMEOUT_MILLIS);
    const http = Number(await once(this.#reservation.stdout, "data", { signal }));
    const [server, lan] = [http + 1, http + 2];
    Object.assign(this, { url: `http://127.0.0.1:${http}`, lanAddress: `127.0.0.1:${lan}` });
    const config = `
      ports { http = ${http} server = ${server} serf_lan = ${lan} serf_wan = -1 dns = -1 grpc = -1 }
      ui_config { dashboard_url_templates { service = "https://grafana.example/d?s={{Service.Name}}&dc={{ Datacenter }}" } }
      acl {
        enabled = true
        default_policy = "deny"
        tokens { initial_management = "${MANAGEMENT}" agent = "${MANAGEMENT}" }
      }`;
    const options = { stdio: ["ignore", "pipe", "inherit"] };
    this.#process = spawn(`${REPOSITORY}consul`, ["agent", "-log-level=warn", "-hcl", config, ...flags], options);
    this.#process.stdout.on("data", (text) => (this.log += text));
    process.on("exit", () => this.stop());
    return this;
  }

  ready() {
    return until("the agent to register itself", async () => (await this.json("catalog/nodes")).length > 0);
  }

  stop() {
    this.#process?.kill("SIGKILL");
    this.#reservation?.kill();
  }

  /** Returns the body of the response; null for status 404. */
  async call(method, path, content) {
    const body = typeof content === "string" || content instanceof Uint8Array ? content : JSON.stringify(content);
    // fetch needs more CPU time for each request, and loading the large data takes thousands.
    const sent = request(`${this.url}/v1/${path}`, { method, headers: { "X-Consul-Token": MANAGEMENT } }).end(body);
    const [response] = await once(sent, "response");
    const text = Buffer.concat(await response.toArray()).toString();
    if (response.statusCode === 404 && method === "GET") return null;
    if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${text}`);
    return text;
  }

  json = async (path) => JSON.parse(await this.call("GET", path));
  put = async (path, body) => JSON.parse((await this.call("PUT", path, body)) || "null");
  value = (key) => this.call("GET", `kv/${key}?raw`);

  /** Creates a policy and a token with it. */
  async token(Name, Rules) {
    await this.put("acl/policy", { Name, Rules });
    return this.put("acl/token", { Description: Name, Policies: [{ Name }] });
  }

  /** Applies any number of operations, in concurrent transactions of 64. */
  async apply(operations) {
    const batches = [];
    for (let at = 0; at < operations.length; at += 64) batches.push(operations.slice(at, at + 64));
    while (batches.length > 0) await Promise.all(batches.splice(0, 16).map((batch) => this.put("txn", batch)));
  }
}
