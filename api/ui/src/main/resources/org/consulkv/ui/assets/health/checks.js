// How checks are shown.
import { html, nothing } from "lit";
import { icon } from "../components/icons.js";
import { elapsed } from "../components/widgets.js";
import { number } from "../core/format.js";
import { statusOf, watchSummary, worstFirst, worstOf } from "./health.js";

/** @import { Check, Failure } from "./types.js" */

const FAILURES_IN_A_ROW = 3;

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
