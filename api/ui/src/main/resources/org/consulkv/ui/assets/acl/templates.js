// The policies of docs/guides/security.md, "Policies for common uses", and of docs/guides/integrations.md.
// A test compares them with the guides.
import { html } from "lit";
import { rule } from "../core/api.js";

/** @import { Entry } from "./kinds.js" */
/** @typedef {{ title: string, Name: string, Description: string, Rules: string }} Template */

const NODES = rule("node_prefix", "", "read");
const SERVICES = rule("service_prefix", "", "read");
const AGENTS = rule("agent_prefix", "", "read");
const SESSIONS = rule("session_prefix", "", "write");

/**
 * @param {string} title
 * @param {string} Description
 * @param {string[]} lines
 * @returns {Template}
 */
function template(title, Description, ...lines) {
  return { title, Name: title.toLowerCase().replaceAll(" ", "-"), Description, Rules: `${lines.join("\n")}\n` };
}

const USES = [
  template(
    "Service",
    "Registers itself and finds others",
    '# Replace "web" with the name of the service.',
    "# A token with a service identity needs no policy.",
    rule("service", "web", "write"),
    rule("service", "web-sidecar-proxy", "write"),
    SERVICES,
    NODES,
  ),
  template(
    "Configuration",
    "Reads its configuration",
    '# Replace "config/web/" with the folder.',
    rule("key_prefix", "config/web/", "read"),
  ),
  template(
    "Locks",
    "Takes locks",
    '# Replace "locks/web/" with the folder.',
    rule("key_prefix", "locks/web/", "write"),
    SESSIONS,
  ),
  template(
    "Registration",
    "Only registers itself, and sends heartbeats",
    '# Replace "web" with the name of the service.',
    rule("service", "web", "write"),
  ),
  template(
    "Worker",
    "Creates its key, and sends heartbeats",
    '# Replace "workers/" with the folder.',
    rule("key_prefix", "workers/", "write"),
  ),
  template("DNS", "Answers DNS queries", NODES, SERVICES),
  template("Monitoring", "Reads the metrics and logs of agents", AGENTS),
  template("Load balancer", "Watches services", NODES, SERVICES),
  template(
    "On call",
    "Sees health, servers and metrics",
    NODES,
    SERVICES,
    AGENTS,
    rule("session_prefix", "", "read"),
    'operator = "read"',
  ),
  template(
    "Backups",
    "Saves snapshots",
    "# A snapshot contains all tokens. With this rule,",
    "# a token can give itself every permission.",
    'acl = "write"',
  ),
  template("Operator", "Replaces servers", 'operator = "write"'),
];

const PROGRAMS = [
  template(
    "Vault",
    "Vault storage and service registration",
    rule("key_prefix", "vault/", "write"),
    rule("service", "vault", "write"),
    AGENTS,
    SESSIONS,
  ),
  template(
    "Vault agentless",
    "Vault storage and service registration without client agents",
    rule("key_prefix", "vault/", "write"),
    rule("service", "vault", "write"),
    rule("session", "_agentless", "write"),
    rule("node", "_agentless", "read"),
  ),
  template(
    "Vault secrets",
    "Vault secrets engine",
    "# With this rule, a token can give itself every permission.",
    'acl = "write"',
  ),
  template("Nomad", "Nomad servers and clients", AGENTS, NODES, rule("service_prefix", "", "write")),
  template(
    "Nomad tasks",
    "Templates in Nomad jobs",
    '# Replace "config/" with the folder.',
    rule("key_prefix", "config/", "read"),
    NODES,
    SERVICES,
  ),
  template("Terraform state", "Terraform state and locks", rule("key_prefix", "terraform/", "write"), SESSIONS),
  template(
    "Terraform provider",
    "Resources that Terraform manages",
    "# Keep only the rules for your resources. With the last one,",
    "# a token can give itself every permission.",
    rule("key_prefix", "config/", "write"),
    rule("node_prefix", "", "write"),
    'service_prefix "" { policy = "write" intentions = "write" }',
    rule("query_prefix", "", "write"),
    'acl = "write"',
  ),
  template(
    "Patroni",
    "Patroni leader election and registration",
    '# Replace "pg" with the scope.',
    rule("service_prefix", "pg", "write"),
    rule("key_prefix", "service/pg", "write"),
    SESSIONS,
  ),
  template("Traefik", "Routes from the catalog and from keys", rule("key_prefix", "traefik", "read"), NODES, SERVICES),
  template(
    "consul-template",
    "Templates with de-duplication",
    rule("key_prefix", "config/", "read"),
    NODES,
    SERVICES,
    rule("key_prefix", "consul-template/dedup/", "write"),
    SESSIONS,
  ),
  template(
    "Spring Cloud Consul",
    "Configuration and discovery",
    '# Replace "app" with the name of the application.',
    rule("key_prefix", "config/", "read"),
    rule("service", "app", "write"),
    SERVICES,
    NODES,
  ),
];

/**
 * A template replaces what another one has filled in, and never what the user has typed: its rules are appended then.
 * @param {Entry} policy
 * @param {Template} chosen
 * @returns {Entry}
 */
function applied(policy, chosen) {
  /** @param {"Name" | "Description" | "Rules"} field */
  const typed = (field) =>
    [...USES, ...PROGRAMS].some((other) => other[field] === policy[field]) ? "" : (policy[field] ?? "");
  const rules = typed("Rules").trimEnd();
  return {
    Name: typed("Name") || chosen.Name,
    Description: typed("Description") || chosen.Description,
    Rules: rules ? `${rules}\n\n${chosen.Rules}` : chosen.Rules,
  };
}

/**
 * @param {Entry} policy
 * @param {(edits: Entry) => void} edit
 */
export function templatePicker(policy, edit) {
  /** @param {Template} candidate */
  const choice = (candidate) =>
    html`<button
      type="button"
      class="small"
      aria-pressed=${policy.Rules === candidate.Rules}
      title=${candidate.Description}
      @click=${() => edit(applied(policy, candidate))}
    >
      ${candidate.title}
    </button>`;
  return html`<section class="card templates" aria-label="Templates">
    <h2>Start from a template</h2>
    <span class="muted">Common uses</span>
    <div class="row">${USES.map(choice)}</div>
    <span class="muted">Programs</span>
    <div class="row">${PROGRAMS.map(choice)}</div>
  </section>`;
}
