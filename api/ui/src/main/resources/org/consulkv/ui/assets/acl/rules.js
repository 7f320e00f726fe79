// Explains what policies and tokens allow. The server parses and decides, with the code that enforces the rules.
import { html, nothing } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { badge, empty, loaded } from "../components/widgets.js";
import { fetchJson } from "../core/api.js";
import { encodePath, param } from "../core/router.js";
import { ACL_READ } from "./kinds.js";

/** @typedef {{ Resource: string, Name: string, Prefix: boolean, Access: string }} Rule */
/** @typedef {{ Error?: string, Rules?: Rule[], Warnings?: string[], Lines?: number[] }} RuleCheck */

const NAMED_RESOURCES = ["key", "service", "node", "agent", "session", "event", "query"];

/**
 * @param {string} text
 * @returns {Promise<RuleCheck>}
 */
export const checkRules = (text) =>
  fetchJson({ path: "internal/ui/check-rules", method: "POST", body: text, needs: ACL_READ });

/**
 * @param {RuleCheck | undefined} check
 * @returns {import("../components/code-editor.js").Finding[]}
 */
export function ruleFindings(check) {
  const lineOf = (/** @type {number} */ index) => check?.Lines?.[index] || undefined;
  if (check?.Error) return [{ status: "critical", text: check.Error, line: lineOf(0) }];
  return check?.Warnings?.map((text, index) => ({ status: "warning", text, line: lineOf(index) })) ?? [];
}

/** @param {RuleCheck | undefined} check */
export function policyEffect(check) {
  const isValid = check?.Rules?.length && !check.Warnings?.length;
  return html`
    <div class="row">
      <h2 class="grow">What this policy allows</h2>
      <span role="status">${isValid ? badge("passing", "The rules are valid") : nothing}</span>
    </div>
    ${check?.Error ? empty("Correct the rules to see their effect") : check?.Rules && ruleTable(check.Rules)}
  `;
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
