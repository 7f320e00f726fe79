// The findings of the doctor. The agent computes them, as it does for `consul doctor`.
import { html, nothing } from "lit";
import { badge } from "../components/widgets.js";
import { dateTime, number } from "../core/format.js";
import { link, route } from "../core/router.js";
import { agent, cluster } from "../core/state.js";

/**
 * @typedef {object} Finding
 * @property {string} ID
 * @property {"critical" | "warning"} Severity
 * @property {string} Summary
 * @property {string[]} Evidence
 * @property {number} OmittedEvidence
 * @property {string} Advice
 */
/** @typedef {{ Subject: string, Reason: string, Advice: string }} Gap */
/** @typedef {{ Examined: string[], Findings: Finding[], NotExamined: Gap[] }} Report */

/**
 * An agent examines only its own datacenter. An examination probes all servers, so it is rare while there is a leader.
 * @param {import("../core/view.js").View} view
 * @returns {Report | null | undefined}
 */
export function watchFindings(view) {
  if (route.datacenter !== agent.datacenter) return undefined;
  const pollMillis = cluster.lacksLeader ? 5000 : 20_000;
  return view.watch({ path: "internal/doctor", params: { dc: undefined }, pollMillis }).data;
}

/** @param {Finding} finding */
const isUrgent = ({ ID, Severity }) => Severity === "critical" || ID === "server-down";

/**
 * The findings that are faults, as opposed to risks.
 * @param {Report | null | undefined} report
 */
export function urgentFindings(report) {
  const urgent = report?.Findings.filter(isUrgent) ?? [];
  if (urgent.length === 0) return nothing;
  return html`<ul class="card flush problems" aria-label="Cluster faults">
    ${urgent.map(findingItem)}
  </ul>`;
}

/**
 * The rest of a report: the risks, and what could not be examined.
 * @param {Report | null | undefined} report
 */
export function otherFindings(report) {
  if (!report) return nothing;
  const items = [...report.Findings.filter((it) => !isUrgent(it)).map(findingItem), ...report.NotExamined.map(gapItem)];
  const examined = report.Examined.length > 0 ? `Examined: ${report.Examined.join(", ")}.` : "";
  const list = html`<ul class="card flush problems">
    ${items}
  </ul>`;
  return html`<div>
      <h2>${report.Findings.some(isUrgent) ? "Other findings" : "Findings"} of the doctor</h2>
      <p class="muted">${verdict(report)} ${examined}</p>
    </div>
    ${items.length > 0 ? list : nothing}`;
}

/** @param {Report} report */
function verdict({ Findings, NotExamined }) {
  if (NotExamined.length > 0) return "The examination is incomplete. The list says what is missing.";
  return Findings.length === 0 ? "No problems found." : "";
}

/** @param {Finding} finding */
function findingItem({ ID, Severity, Summary, Evidence, OmittedEvidence, Advice }) {
  const lines = [...Evidence, ...(OmittedEvidence > 0 ? [`and ${number(OmittedEvidence)} more`] : [])];
  const title = route.section === "servers" ? Summary : html`<a href=${link("servers")}>${Summary}</a>`;
  return item(badge(Severity), title, ID, lines, Advice);
}

/** @param {Gap} gap */
const gapItem = ({ Subject, Reason, Advice }) =>
  item(html`<span class="tag">not examined</span>`, Subject, "", [Reason], Advice);

/**
 * @param {unknown} mark
 * @param {unknown} title
 * @param {string} id
 * @param {string[]} evidence
 * @param {string} advice
 */
function item(mark, title, id, evidence, advice) {
  const text = evidence.join("\n").replace(/\d{4}-\d\d-\d\dT[\d:]{8}Z/g, (time) => dateTime(time));
  return html`<li>
    <div class="title">
      ${mark}
      <p class="grow"><strong>${title}</strong></p>
      <code class="muted">${id}</code>
    </div>
    <pre class="output">${text}</pre>
    <p class="muted">${advice}</p>
  </li>`;
}
