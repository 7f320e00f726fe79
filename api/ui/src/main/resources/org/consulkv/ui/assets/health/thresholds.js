// The notice of the overview while services or key prefixes are below their health threshold.
import { html, nothing } from "lit";
import { number } from "../core/format.js";
import { link } from "../core/router.js";
import { ANY_SERVER } from "./health.js";

/** @typedef {{ Service?: string, KeyPrefix?: string, Passing: number, Total: number, ThresholdPercent: number }} Report */

const NAMED_REPORTS = 5;

/**
 * @param {import("../core/view.js").View} view
 */
export function thresholdNotice(view) {
  /** @type {import("../core/live.js").Live<Report[]>} */
  const { data } = view.watch({ path: "health/thresholds", params: ANY_SERVER, pauseMillis: 1000 });
  if (!data?.length) return nothing;
  const more = data.length - NAMED_REPORTS;
  return html`<div class="notice warning" role="status">
    <strong>Lookups ignore failing checks, because too few pass</strong>
    ${data.slice(0, NAMED_REPORTS).map(reportLine)} ${more > 0 ? html`<p>And ${number(more)} more.</p>` : nothing}
  </div>`;
}

/** @param {Report} report */
function reportLine({ Service, KeyPrefix, Passing, Total, ThresholdPercent }) {
  const subject = Service
    ? html`instances of <a href=${link("services", Service)}>${Service}</a>`
    : `keys below “${KeyPrefix}”`;
  return html`<p>${number(Passing)} of ${number(Total)} ${subject} pass. The threshold is ${ThresholdPercent}%.</p>`;
}
