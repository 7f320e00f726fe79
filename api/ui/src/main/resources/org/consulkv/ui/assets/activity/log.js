// Reads the activity log, and says when it is off or incomplete.
import { html } from "lit";
import { loaded } from "../components/widgets.js";
import { MINUTE_MILLIS } from "../core/format.js";
import { silentSince } from "../core/live.js";
import { link } from "../core/router.js";
import { ANY_SERVER } from "../health/health.js";

/** @import { Live } from "../core/live.js" */

/**
 * A row of /v1/activity. Texts are empty where they do not apply.
 * @typedef {object} Row
 * @property {number} ID
 * @property {number} Index
 * @property {string} Time
 * @property {"check" | "key" | "maintenance" | "instance" | "node" | "lock" | "leader" | "voters" | "restore"
 *   | "overload" | "refusal" | "storage"} Kind
 * @property {string} Node
 * @property {string} ServiceName
 * @property {string} ServiceID
 * @property {string} CheckID
 * @property {string} Key
 * @property {string} From
 * @property {string} To
 * @property {boolean} Failure
 * @property {string} Reason
 * @property {string} [Leaderless]
 */
/** @typedef {{ Rows: Row[], More: boolean, Gap: boolean, CompleteSince?: string }} Log */

/**
 * The latest rows of a selection, oldest first.
 * @param {import("../core/view.js").View} view
 * @param {Record<string, string | number | undefined>} selection
 * @returns {Live<Log>}
 */
export const watchLog = (view, selection) =>
  view.watch({ path: "activity", params: { ...ANY_SERVER, latest: "", ...selection }, pauseMillis: 2000 });

/**
 * The latest restores, which a selection of a service, node or key leaves out.
 * @param {import("../core/view.js").View} view
 * @returns {Log | undefined}
 */
export function watchRestores(view) {
  const params = { ...ANY_SERVER, latest: "", filter: "Kind == restore", limit: 100 };
  return view.watch({ name: "restores", path: "activity", params, pollMillis: 3000 }).data;
}

/**
 * The latest removals of instances and nodes in the whole log, which have the names that the catalog has lost.
 * @param {import("../core/view.js").View} view
 * @returns {Live<Log>}
 */
export function watchRemovals(view) {
  const params = { ...ANY_SERVER, latest: "", filter: "To == deregistered", limit: 10_000 };
  return view.watch({ name: "removals", path: "activity", params, pauseMillis: 10_000 });
}

/**
 * The time after which the page knows nothing; infinite while it follows the log.
 * @param {Live<Log>} live
 */
export const knownUntil = (live) => silentSince() || (live.error && live.confirmedAt) || Infinity;

/**
 * The time before which rows may be missing; 0 if there is none.
 * @param {Log} log
 */
export const completeSince = ({ Rows, More, CompleteSince }) =>
  Math.max(More ? Date.parse(Rows[0].Time) : 0, CompleteSince ? Date.parse(CompleteSince) : 0);

/**
 * Where the axis of a range begins. The time before a new log began would be empty, and squeeze the rest.
 * @param {Log} log
 * @param {number} start
 * @param {number} end
 * @param {number} [firstEvent] the change of a key may be older than the log
 */
export function axisStart(log, start, end, firstEvent = end) {
  const first = log.More || log.Gap ? start : Math.min(completeSince(log) || start, firstEvent);
  return Math.min(Math.max(start, first - (end - first) / 50), end - MINUTE_MILLIS);
}

/**
 * Shows the log, or how to switch it on.
 * @param {Live<Log>} live
 * @param {(log: Log) => unknown} show
 */
export function loadedLog(live, show) {
  if (live.error?.kind === "disabled") {
    return html`<div class="card empty">
      <strong>The activity log is off</strong>
      <p>To record failures and elections, set this on each server and restart them one by one:</p>
      <pre class="output">activity { enabled = true }</pre>
    </div>`;
  }
  return loaded(live, show);
}

/** @param {Record<string, string>} params */
export const activityLink = (params) => `${link("activity")}?${new URLSearchParams(params)}`;

/**
 * Leads from the page of a service, node or key to its activity.
 * @param {"service" | "node" | "key"} kind
 * @param {string} name
 */
export const activityButton = (kind, name) =>
  html`<a class="button" href=${activityLink({ [kind]: name })}>Show activity</a>`;
