// The health summary of a datacenter, and how checks are shown.
import { html, nothing } from "lit";
import { icon } from "../components/icons.js";
import { badge, elapsed } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { number } from "../core/format.js";

/** @import { Status } from "../components/widgets.js" */
/** @import { Check, Failure, Summary } from "./types.js" */

/** @type {Status[]} */
const WORST_FIRST = ["critical", "warning", "passing"];
const FAILURES_IN_A_ROW = 3;

export const READ_NODES = rule("node_prefix", "", "read");
export const READ_CATALOG = `${rule("service_prefix", "", "read")}\n${READ_NODES}`;

/** Health is read from any server, because it matters most when there is no leader. */
export const ANY_SERVER = { stale: "" };

/**
 * @param {import("../core/view.js").View} view
 * @returns {import("../core/live.js").Live<Summary>}
 */
export function watchSummary(view) {
  return view.watch({ path: "internal/ui/health", params: ANY_SERVER, pauseMillis: 1000, parse: parseSummary });
}

/**
 * Replaces positions in the response by what they refer to, and sorts the worst first.
 * @param {string} text
 * @returns {Summary}
 */
function parseSummary(text) {
  const { Nodes, Services, Failures } = JSON.parse(text);
  for (const row of [...Nodes, ...Services]) {
    row.Failures = worstFirst(row.Failures.map((/** @type {number} */ at) => Failures[at]));
    row.Nodes = row.Nodes?.map((/** @type {number} */ at) => Nodes[at].Name);
    row.Status = worstOf(row.Failures);
  }
  return { Nodes: worstFirst(Nodes), Services: worstFirst(Services), Failures: worstFirst(Failures) };
}

/**
 * The catalog accepts any text as a status. Unknown ones count as critical.
 * @param {{ Status: string }} item
 * @returns {Status}
 */
export const statusOf = ({ Status }) => (Status === "passing" || Status === "warning" ? Status : "critical");

/** @param {{ Status: string }[]} items */
export const worstOf = (items) =>
  WORST_FIRST.find((status) => items.some((item) => statusOf(item) === status)) ?? "passing";

/**
 * @template {{ Status: string }} T
 * @param {T[]} items
 */
export const worstFirst = (items) =>
  items.toSorted((a, b) => WORST_FIRST.indexOf(statusOf(a)) - WORST_FIRST.indexOf(statusOf(b)));

/**
 * A badge for each status, with the number of items that have it.
 * @param {{ Status: string }[]} items
 */
export function tally(items) {
  return WORST_FIRST.map((status) => {
    const amount = items.filter((item) => statusOf(item) === status).length;
    return amount > 0 ? badge(status, `${number(amount)} ${status}`) : nothing;
  });
}

/** @param {Failure} failure */
export const failingFor = ({ Since }) => (Since ? elapsed(Since) : html`an unknown time`);

/** @param {Check} check */
export function output(check) {
  const text = (check.Output || check.Notes).trim();
  const start = text.split("\n")[0].slice(0, 160);
  if (start === text) return text ? html`<pre class="output">${text}</pre>` : nothing;
  return html`<details class="output">
    <summary>${start}</summary>
    <pre>${text.slice(start.length)}</pre>
  </details>`;
}

/**
 * @param {Check} check
 * @param {Failure | undefined} failure
 * @param {string} place the node or service, if the row does not name it
 */
function checkItem(check, failure, place) {
  const status = statusOf(check);
  return html`<li>
    <span class="mark ${status}" role="img" aria-label=${status}>${icon(status)}</span>
    ${check.Name || check.CheckID}
    <span class="muted">${place} ${failure ? html`· for ${failingFor(failure)}` : nothing}</span>
    ${output(check)}
  </li>`;
}

/**
 * The worst failures of a service or node.
 * @param {Failure[]} failures
 * @param {(failure: Failure) => string} placeOf
 */
export function failureList(failures, placeOf) {
  if (failures.length === 0) return nothing;
  const more = failures.length - FAILURES_IN_A_ROW;
  return html`<ul class="checks">
    ${failures.slice(0, FAILURES_IN_A_ROW).map((failure) => checkItem(failure, failure, placeOf(failure)))}
    ${more > 0 ? html`<li class="muted">and ${number(more)} more</li>` : nothing}
  </ul>`;
}

/**
 * All checks of an instance or node. Only if one fails, the summary is watched, for the time.
 * @param {import("../core/view.js").View} view
 * @param {Check[]} checks
 */
export function checkList(view, checks) {
  if (checks.length === 0) return html`<span class="muted">No checks</span>`;
  const failures = worstOf(checks) === "passing" ? [] : watchSummary(view).data?.Failures;
  /** @param {Check} check */
  const failureOf = ({ Node, CheckID, Status }) =>
    failures?.find((failure) => failure.Node === Node && failure.CheckID === CheckID && failure.Status === Status);
  return html`<ul class="checks">
    ${worstFirst(checks).map((check) => checkItem(check, failureOf(check), ""))}
  </ul>`;
}

/**
 * @param {import("./types.js").Service} service
 * @param {string} nodeAddress
 */
export function addressOf({ Address, Port }, nodeAddress) {
  const host = Address || nodeAddress;
  return Port ? `${host.includes(":") ? `[${host}]` : host}:${Port}` : host;
}
