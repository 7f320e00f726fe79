// How the condition of a service or node is shown, and the counts that filter by it.
import { html } from "lit";
import { icon } from "../components/icons.js";
import { number } from "../core/format.js";
import { param, setParam } from "../core/router.js";
import { CONDITIONS, available, total } from "./summary.js";

/** @import { Condition, Row } from "./summary-types.js" */

/** @type {Record<Condition, import("../components/icons.js").IconName>} */
const SHAPES = {
  down: "critical",
  degraded: "degraded",
  warning: "warning",
  maintenance: "maintenance",
  healthy: "passing",
};

/** @param {{ Condition: Condition }} row */
export const conditionBadge = ({ Condition }) =>
  html`<span class="badge ${Condition}">${icon(SHAPES[Condition])}${Condition}</span>`;

/** @param {Row} row */
export const availability = ({ Instances }) => `${number(available(Instances))} of ${number(total(Instances))}`;

/**
 * Whether the counts let a row through.
 * @param {Row} row
 */
export const hasChosenCondition = (row) => !param("status") || row.Condition === param("status");

/**
 * The number of rows in each condition. A click on one shows only those rows.
 * @param {string} label
 * @param {Row[]} rows
 * @param {Partial<Record<Condition, number>>} others the numbers of further subjects
 */
export function conditionCounts(label, rows, others = {}) {
  /** @param {Condition} condition */
  const button = (condition) => {
    const amount = rows.filter((row) => row.Condition === condition).length + (others[condition] ?? 0);
    const isChosen = param("status") === condition;
    return html`<button
      class=${amount > 0 ? condition : "none"}
      aria-pressed=${isChosen}
      @click=${() => setParam("status", isChosen ? "" : condition)}
    >
      ${icon(SHAPES[condition])}<strong>${number(amount)}</strong> ${condition}
    </button>`;
  };
  return html`<div class="counts" role="group" aria-label=${label}>${CONDITIONS.map(button)}</div>`;
}
