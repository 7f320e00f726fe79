// The notice of the overview while the leader holds back automatic removals.
import { html, nothing } from "lit";
import { elapsed } from "../components/widgets.js";
import { number } from "../core/format.js";

/** @typedef {{ Kind: string, Name: string, Failing: number, Total: number, Since: string, Recovering: boolean }} Hold */
/** @typedef {{ Holds: Hold[], Truncated: boolean }} Brake */

const NAMED_HOLDS = 5;

/**
 * Shows nothing without a leader, which removes nothing either.
 * @param {import("../core/view.js").View} view
 */
export function brakeNotice(view) {
  /** @type {import("../core/live.js").Live<Brake>} */
  const brake = view.watch({ path: "health/removal-brake", pollMillis: 5000, needsLeader: true });
  if (brake.error || !brake.data?.Holds.length) return nothing;
  const { Holds, Truncated } = brake.data;
  const more = Holds.length - NAMED_HOLDS;
  return html`<div class="notice warning" role="status">
    <strong>The removal brake has suspended automatic removal</strong>
    ${Holds.slice(0, NAMED_HOLDS).map(holdLine)}
    ${more > 0 ? html`<p>And ${Truncated ? "over" : ""} ${number(more)} more.</p>` : nothing}
  </div>`;
}

/** @param {Hold} hold */
function holdLine({ Kind, Name, Failing, Total, Since, Recovering }) {
  const group = Name ? `${Kind} of ${Name}` : Kind;
  const state = Recovering ? `The ${group} are recovering` : `${number(Failing)} of ${number(Total)} ${group} fail`;
  return html`<p>${state}. Held for ${elapsed(Since)}.</p>`;
}
