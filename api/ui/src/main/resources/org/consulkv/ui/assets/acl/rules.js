// Explains what policies and tokens allow. The server parses and decides, with the code that enforces the rules.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { filterField, pagedTable } from "../components/lists.js";
import { badge, empty, facts, loaded } from "../components/widgets.js";
import { fetchJson } from "../core/api.js";
import { encodePath, param } from "../core/router.js";
import { ACL_READ } from "./kinds.js";

/** @typedef {{ Resource: string, Name: string, Prefix: boolean, Access: string }} Rule */
/** @typedef {{ Error?: string, Rules?: Rule[], Warnings?: string[] }} RuleCheck */

const NAMED_RESOURCES = ["key", "service", "node", "agent", "session", "event", "query"];

/**
 * @param {string} text
 * @returns {Promise<RuleCheck>}
 */
export const checkRules = (text) =>
  fetchJson({ path: "internal/ui/check-rules", method: "POST", body: text, needs: ACL_READ });

/** @param {RuleCheck | undefined} check */
export function policyEffect(check) {
  const verdict = check?.Error
    ? html`<p class="notice critical">${check.Error}</p>`
    : badge("passing", "The rules are valid");
  const warnings = check?.Warnings?.map((warning) => html`<p class="notice warning">${warning}</p>`);
  return html`
    <h2>What this policy allows</h2>
    <div class="stack" role="status">${warnings?.length ? warnings : check && html`<div>${verdict}</div>`}</div>
    ${check?.Rules && ruleTable(check.Rules)}
  `;
}

/** @param {import("./kinds.js").Entry} token */
export function tokenDetails(token) {
  const reveal = () =>
    openDialog({ title: "Secret ID", content: () => html`<pre class="output secret">${token.SecretID}</pre>` });
  const details = facts({
    "Accessor ID": html`<code>${token.AccessorID}</code>`,
    Scope: token.Local ? "local" : "global",
    Expires: token.ExpirationTime ? new Date(token.ExpirationTime).toLocaleString() : "never",
    "Auth method": token.AuthMethod,
  });
  return html`<div class="card stack">
    ${details}
    <div><button @click=${reveal}>Show secret ID</button></div>
  </div>`;
}

/**
 * @param {import("../core/view.js").View} view
 * @param {string} accessor
 */
export function tokenEffect(view, accessor) {
  const name = param("search");
  const path = `internal/ui/token-rules/${encodePath(accessor)}`;
  const effect = view.watch({ path, params: { name }, needs: ACL_READ, pollMillis: 2000 });
  /** @param {{ Rules: Rule[], DefaultPolicy: string, Access: Record<string, string> }} result */
  const show = ({ Rules, DefaultPolicy, Access }) => {
    const answers = NAMED_RESOURCES.map((resource) => accessBadge(Access[resource], `${resource}: `));
    return html`
      <div class="row" role="status">${name ? answers : nothing}</div>
      ${ruleTable(Rules)}
      <p class="muted">The most specific rule decides. Without one, the default is ${DefaultPolicy}.</p>
    `;
  };
  return html`
    <h2>What may this token do?</h2>
    <div class="row">${filterField("Try the name of a key, service or node")}</div>
    ${loaded(effect, show)}
  `;
}

/** @param {string} access */
const accessBadge = (access, label = "") => badge(access === "deny" ? "critical" : "passing", label + access);

/** @param {Rule[]} rules */
function ruleTable(rules) {
  if (rules.length === 0) return empty("No rules");
  return pagedTable(rules, (row) => JSON.stringify(row), [
    { title: "Access", style: "narrow", cell: (row) => accessBadge(row.Access) },
    { title: "Resource", cell: (row) => row.Resource },
    { title: "Names", cell: names },
  ]);
}

/** @param {Rule} rule */
function names({ Resource, Name, Prefix }) {
  if (Name) return html`${Prefix ? "starting with" : "exactly"} <code>${Name}</code>`;
  return Prefix || ![...NAMED_RESOURCES, "intention"].includes(Resource) ? "all" : "only the empty name";
}
