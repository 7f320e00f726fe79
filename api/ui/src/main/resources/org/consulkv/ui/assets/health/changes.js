// The recorded changes of checks: as a list, and as a timeline of the last hour.
import { html, nothing, svg } from "lit";
import { elapsed } from "../components/widgets.js";
import { HOUR_MILLIS, MINUTE_MILLIS, clock, count, dateTime, duration, number } from "../core/format.js";
import { link } from "../core/router.js";
import { isUnreachable } from "./causes.js";
import { kindOf, statusMark } from "./checks.js";
import { statusOf } from "./health.js";

/** @import { Change, Summary } from "./summary-types.js" */
/** @typedef {{ name: string, href: string, isNode: boolean }} Subject */
/** @typedef {{ kind: string, from: number, to: number }} Period */

const LANES = 8;
const LISTED_CHANGES = 12;
/** In per cent of the hour, so that the shortest failure can be seen. */
const LEAST_WIDTH = 1.2;

/**
 * Returns a function that finds the service or node of a check. A sidecar's check belongs to its service.
 * @param {Summary} summary
 * @returns {(check: { Node: string, ServiceName: string }) => Subject}
 */
function subjects({ Services }) {
  const owners = new Map(Services.flatMap(({ Name, Sidecars = [] }) => Sidecars.map((sidecar) => [sidecar, Name])));
  return ({ Node, ServiceName }) => {
    const name = owners.get(ServiceName) ?? (ServiceName || Node);
    return { name, href: link(ServiceName ? "services" : "nodes", name), isNode: !ServiceName };
  };
}

/** @param {Subject} subject */
const subjectLink = ({ name, href, isNode }) =>
  html`${isNode ? html`<span class="muted">node </span>` : nothing}<a href=${href}>${name}</a>`;

/** @param {Change} change */
function event(change) {
  if (kindOf(change) === "maintenance") return "went into maintenance";
  if (isUnreachable(change)) return "became unreachable";
  if (change.Status !== "passing") return statusOf(change) === "warning" ? "got a warning" : "failed a check";
  const lasted = change.PreviousTime && duration(Date.parse(change.Time) - Date.parse(change.PreviousTime));
  return `recovered${lasted ? ` after ${lasted}` : ""}`;
}

/**
 * The latest changes. Those of several instances within a minute are one line.
 * @param {Summary} summary
 */
export function latestChanges(summary) {
  if (summary.Changes.length === 0) return html`<p class="muted">No check has changed its status.</p>`;
  const subjectOf = subjects(summary);
  /** @type {Change[][]} */
  const groups = [];
  for (const change of summary.Changes) {
    const group = groups.findLast(([first]) => subjectOf(first).href === subjectOf(change).href);
    const isSame =
      group?.[0].Name === change.Name &&
      group[0].Status === change.Status &&
      Date.parse(group[0].Time) - Date.parse(change.Time) < MINUTE_MILLIS;
    if (isSame) group.push(change);
    else if (groups.length < LISTED_CHANGES) groups.push([change]);
  }
  /** @param {Change[]} group */
  const item = (group) => {
    const [change] = group;
    const instances = new Set(group.map(({ Node, ServiceID }) => `${Node} ${ServiceID}`)).size;
    const place = instances > 1 ? count(instances, "instance") : change.Node;
    return html`<li title=${change.Output}>
      ${statusMark(change)}
      <div>
        ${subjectLink(subjectOf(change))} ${event(change)}
        <p class="muted">${change.Name || change.CheckID}${change.ServiceName && ` on ${place}`}</p>
      </div>
      <span class="muted">${elapsed(change.Time)} ago</span>
    </li>`;
  };
  return html`<ul class="causes latest">
    ${groups.map(item)}
  </ul>`;
}

/**
 * The periods in which checks failed, for each service and node; the one that changed last is first.
 * @param {Summary} summary
 * @param {number} now
 */
function lanes(summary, now) {
  const subjectOf = subjects(summary);
  const ended = summary.Changes.flatMap(({ Previous, PreviousTime, Time, ...check }) =>
    Previous && Previous !== "passing" && PreviousTime
      ? { check: { ...check, Status: Previous }, from: Date.parse(PreviousTime), to: Date.parse(Time), changed: Time }
      : [],
  );
  const lasting = summary.Failures.flatMap((check) =>
    check.Since ? { check, from: Date.parse(check.Since), to: now, changed: check.Since } : [],
  );
  const periods = [...ended, ...lasting]
    .filter(({ to }) => to > now - HOUR_MILLIS)
    .sort((a, b) => Date.parse(b.changed) - Date.parse(a.changed));
  return [...Map.groupBy(periods, ({ check }) => subjectOf(check).href).values()].map((own) => ({
    subject: subjectOf(own[0].check),
    periods: own.map(({ check, from, to }) => ({ kind: kindOf(check), from, to })),
  }));
}

/**
 * Joins the periods of a kind that overlap. The worst kind is last, and so is drawn on top.
 * @param {Period[]} periods
 */
function joined(periods) {
  /** @type {Period[]} */
  const result = [];
  for (const kind of ["maintenance", "warning", "critical"]) {
    for (const period of periods.filter((it) => it.kind === kind).sort((a, b) => a.from - b.from)) {
      const last = result.at(-1);
      if (last?.kind === kind && period.from <= last.to) last.to = Math.max(last.to, period.to);
      else result.push({ ...period });
    }
  }
  return result;
}

/**
 * A line for each service and node with a failing check in the last hour.
 * @param {Summary} summary
 */
export function timeline(summary) {
  // The times are those of the leader, whose clock may be ahead.
  const now = Math.max(Date.now(), summary.Changes[0] ? Date.parse(summary.Changes[0].Time) : 0);
  const all = lanes(summary, now);
  if (all.length === 0) return html`<p class="muted">No failure is recorded for the last hour.</p>`;
  /** @param {number} millis */
  const position = (millis) => Math.max(0, 100 - ((now - millis) / HOUR_MILLIS) * 100);
  /** @param {Period} period */
  const words = ({ kind, from, to }) =>
    `${kind} ${to >= now ? "" : `until ${dateTime(to)}, `}for ${duration(Math.min(to, now) - from)}`;
  /** @param {Period} period */
  const bar = (period) => {
    const left = Math.min(position(period.from), 100 - LEAST_WIDTH);
    const width = Math.max(position(period.to) - left, LEAST_WIDTH);
    const [y, height] = period.kind === "critical" ? [0, 14] : [4, 6];
    return svg`<rect class=${period.kind} x="${left}%" width="${width}%" y=${y} height=${height} rx="2">
      <title>${words(period)}</title></rect>`;
  };
  /** @param {{ subject: Subject, periods: Period[] }} lane */
  const lane = ({ subject, periods }) => {
    const shown = joined(periods);
    return html`<li>
      <span title=${subject.name}>${subjectLink(subject)}</span>
      <svg role="img" aria-label=${shown.map(words).join("; ")} height="14">${shown.map(bar)}</svg>
    </li>`;
  };
  const oldest = Date.parse(summary.Changes.at(-1)?.Time ?? "");
  const isCut = summary.ChangesTruncated && oldest > now - HOUR_MILLIS;
  return html`<ul class="timeline">
      ${all.slice(0, LANES).map(lane)}
      <li class="muted">
        <span>${all.length > LANES ? `and ${number(all.length - LANES)} more` : ""}</span>
        <div><span>${clock(now - HOUR_MILLIS)}</span><span>${clock(now - HOUR_MILLIS / 2)}</span><span>now</span></div>
      </li>
    </ul>
    <p class="muted footnote">
      Shows the last ten changes of each registered check.
      ${isCut ? `Failures that ended before ${dateTime(oldest)} are left out.` : nothing}
    </p>`;
}
