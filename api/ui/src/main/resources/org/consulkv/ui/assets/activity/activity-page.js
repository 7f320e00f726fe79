import { html, nothing } from "lit";
import { live } from "lit/directives/live.js";
import { repeat } from "lit/directives/repeat.js";
import { filterField, pageOf, pager } from "../components/lists.js";
import { empty, heading, valueOf } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { MINUTE_MILLIS, count, dateTime, durationMillis, number, timeOfDay } from "../core/format.js";
import { nodeNamed } from "../core/nodes.js";
import { encodePath, link, param, route, setParam } from "../core/router.js";
import { View } from "../core/view.js";
import { watchKeys } from "../health/failing-keys.js";
import { ANY_SERVER, READ_CATALOG } from "../health/health.js";
import { watchSummary } from "../health/summary.js";
import { isOff } from "../kv/history.js";
import {
  activityLink,
  axisStart,
  completeSince,
  knownUntil,
  loadedLog,
  watchLog,
  watchRemovals,
  watchRestores,
} from "./log.js";
import { sentence } from "./sentences.js";
import { unknownName } from "./unknown-names.js";
import { Axis, laneLink, legend } from "./strips.js";
import { cachedTimeline, leaderlessSince } from "./timeline.js";
import { untilField } from "./until-field.js";

/** @import { Live } from "../core/live.js" */
/** @import { KeyRow } from "../health/failing-keys.js" */
/** @import { Summary } from "../health/summary-types.js" */
/** @import { Log } from "./log.js" */
/** @import { Entry, KeyChange, Lane, LaneKind } from "./timeline.js" */

const ROWS = 10_000;
/** Fewer than rows, because each comes with its value. */
const KEY_CHANGES = 200;
/** More changes of one key would hide everything else in the list. */
const LISTED_CHANGES = 10;
/** The strips of each group, and the services: if few have a problem, at most, and on a narrowed page. */
const LANES = { least: 3, most: 6, narrowed: 50 };
const STEP_MILLIS = 5000;
const DEFAULT_RANGE = "1h";
/** @type {Record<string, string>} */
const RANGES = {
  "5m": "5 minutes",
  "15m": "15 minutes",
  "1h": "1 hour",
  "6h": "6 hours",
  "24h": "24 hours",
  "168h": "7 days",
};
/** @type {[LaneKind, string][]} */
const GROUPS = [
  ["change", "Key changes"],
  ["cluster", "Cluster"],
  ["node", "Nodes"],
  ["instance", "Services"],
  ["key", "Key health"],
  ["lock", "Locks"],
];
const READ_ALL = `${READ_CATALOG}\n${rule("key_prefix", "", "read")}\noperator = "read"`;

const range = () => (Object.hasOwn(RANGES, param("range")) ? param("range") : DEFAULT_RANGE);

/** The end of the range; undefined while the page follows the present. */
const until = () => Date.parse(param("until")) || undefined;

const chosenNode = () => nodeNamed(param("node"));
const isNarrowed = () => ["service", "node", "key"].some(param);

/**
 * The address of this page with other parameters.
 * @param {Record<string, string>} params
 */
const linkWith = (params) =>
  activityLink({ ...Object.fromEntries([...route.params].filter(([name]) => name !== "page")), ...params });

/** What happened, when, and in which order. */
export default class ActivityPage extends View {
  redrawMillis = STEP_MILLIS;
  #timeline = cachedTimeline();

  render() {
    const [service, node, key] = [param("service"), chosenNode(), param("key")].map((text) => text || undefined);
    const end = until();
    // The health of the present says nothing about a range in the past, so the rows before that range are read, too.
    const times = end ? { until: new Date(end).toISOString() } : { since: range() };
    const log = watchLog(this, { ...times, service, node, key, limit: ROWS });
    const history = this.watch({
      path: `kv-history/${encodePath(key ?? "")}`,
      params: { ...ANY_SERVER, recurse: "", limit: KEY_CHANGES },
      pauseMillis: 3000,
    });
    const [summary, keys] = [watchSummary(this, Boolean(node)).data, watchKeys(this).data];
    const restores = isNarrowed() ? watchRestores(this) : undefined;
    const lost = leaderlessSince(log);
    /** @param {Log} data */
    const show = (data) => {
      const unknown = summary && unknownName({ service, node }, summary, data, linkWith, () => watchRemovals(this));
      if (unknown) return unknown;
      const timeline = this.#timeline(
        [data, history.data, summary, keys, restores, lost, service, node, key, end],
        () => ({
          log: data,
          failures: summary ? selectedFailures(summary) : [],
          keys: keys?.Keys.filter(isSelectedKey) ?? [],
          present: end ? undefined : { summary, keys },
          restores,
          changes: history.data?.filter(isListedChange) ?? [],
          maxListedChanges: key ? Infinity : LISTED_CHANGES,
          leaderlessSince: lost,
        }),
      );
      return activity(timeline, data, history, knownUntil(log));
    };
    return html`${heading("Activity", { below: `What happened in ${route.datacenter}, and when` })} ${controls()}
    ${loadedLog(log, show)}`;
  }
}
customElements.define("activity-page", ActivityPage);

/** @type {(name: string, chosen: string) => boolean} */
const isChosen = (name, chosen) => !chosen || name.toLowerCase() === chosen.toLowerCase();

/**
 * The failing checks that the page is narrowed to. Those of a service include those of its nodes.
 * @param {Summary} summary
 */
function selectedFailures({ Failures, Services }) {
  if (param("key")) return [];
  const service = Services.find(({ Name }) => isChosen(Name, param("service")));
  const ofService = service ? [...service.Own, ...service.Nodes.flatMap((node) => node.Own)] : [];
  return (param("service") ? ofService : Failures).filter(({ Node }) => isChosen(Node, chosenNode()));
}

/** @param {KeyRow} key */
const isSelectedKey = ({ Key, Node }) =>
  !param("service") && Key.startsWith(param("key")) && isChosen(Node, chosenNode());

/** @param {KeyChange} change */
const isListedChange = ({ Time }) => Boolean(Time);

function controls() {
  const end = until();
  /** @param {Event} event */
  const onRange = (event) => setParam("range", valueOf(event) === DEFAULT_RANGE ? "" : valueOf(event));
  const option = (/** @type {string[]} */ [value, text]) =>
    html`<option value=${value} .selected=${live(value === range())}>${text}</option>`;
  return html`<div class="row activity-controls">
    <label
      >Range<select @change=${onRange}>
        ${Object.entries(RANGES).map(option)}
      </select></label
    >
    ${untilField(end)} ${end ? html`<button @click=${() => setParam("until", "")}>Follow live</button>` : nothing}
    <span class="grow"></span>
    ${filterField("Service", "service")} ${filterField("Node", "node")} ${filterField("Key prefix", "key")}
  </div>`;
}

/**
 * @param {import("./timeline.js").Timeline} timeline
 * @param {Log} log
 * @param {Live<KeyChange[]>} history
 * @param {number} known until when
 */
function activity(timeline, log, history, known) {
  // The times are those of the leader, whose clock may be ahead.
  const now = Math.max(Date.now(), timeline.entries[0]?.time ?? 0);
  const to = Math.min(until() ?? now, now);
  const start = (until() ?? now) - durationMillis(range());
  const entries = timeline.entries.filter(({ time }) => time >= start && time <= to);
  const complete = completeSince(log);
  const from = axisStart(log, start, to, entries.at(-1)?.time);
  const guides = entries.flatMap(({ change, time }) => (change ? time : []));
  const axis = new Axis(from, to, { unrecorded: timeline.unrecorded, maxTicks: 8, knownUntil: known, guides });
  const lanes = timeline.lanesIn(from, to);
  const notes = html`${axis.endNote()}
    <p class="muted footnote">
      ${!log.More && !log.Gap && complete > start ? `The log begins at ${dateTime(complete)}.` : nothing}
      ${historyNote(history, start)}
    </p>`;
  const warning = complete > start ? incompleteNotice(log, complete) : nothing;
  if (lanes.length === 0) return [warning, empty("Nothing is recorded for this range", READ_ALL), notes];
  return html`${warning}
    <section class="card" aria-labelledby="over-time">
      <div class="row">
        <h2 id="over-time" class="grow">Status over time</h2>
        ${legend()}
      </div>
      <ul class="strips">
        ${axis.scale(dateTime(to).slice(20))}
        ${GROUPS.map(([kind, title]) =>
          group(
            axis,
            title,
            lanes.filter((it) => it.kind === kind),
          ),
        )}
        ${axis.scale("")}
      </ul>
      ${notes}
    </section>
    <div>
      <section class="card" aria-labelledby="events">
        <h2 id="events">${count(entries.length, "event")}, newest first</h2>
        <ul class="events">
          ${repeat(pageOf(entries), (it) => it.id, eventItem(pageOf(entries)))}
        </ul>
      </section>
      ${pager(entries.length)}
    </div>`;
}

/**
 * @param {Log} log
 * @param {number} complete
 */
function incompleteNotice({ More, Gap, Rows }, complete) {
  if (!More && !Gap) return nothing;
  const earlier = More ? html`<a href=${linkWith({ until: Rows[0].Time })}>Show earlier events</a>` : nothing;
  const reason = More
    ? `This page shows the latest ${number(Rows.length)} rows of the log.`
    : "The log has dropped rows because of its limits.";
  return html`<div class="notice warning" role="status">
    <p>${reason} The shaded time before ${dateTime(complete)} is incomplete. ${earlier}</p>
  </div>`;
}

/**
 * @param {Live<KeyChange[]>} history
 * @param {number} start
 */
function historyNote(history, start) {
  if (isOff(history))
    return html`To see changes of keys here, set <code>kv_history { enabled = true }</code> on the servers.`;
  if (history.error) return `Changes of keys are missing: ${history.error.message}`;
  const oldest = history.data?.[KEY_CHANGES - 1]?.Time;
  return oldest && Date.parse(oldest) > start
    ? `Changes of keys before ${dateTime(oldest)} are left out. Enter a key prefix to see earlier ones.`
    : nothing;
}

/**
 * @param {Axis} axis
 * @param {string} title
 * @param {(Lane & { isTroubled: boolean })[]} lanes of one kind, the worst first
 */
function group(axis, title, lanes) {
  if (lanes.length === 0) return nothing;
  const troubled = new Set(
    lanes.filter((it) => it.isTroubled || it.kind === "change").map((it) => it.service || it.name),
  );
  const isWhole = lanes[0].kind === "change" ? !param("key") : !isNarrowed();
  const limit = isWhole ? Math.min(Math.max(troubled.size, LANES.least), LANES.most) : LANES.narrowed;
  /** @type {(amount: number, noun?: string) => string} */
  const more = (amount, noun = "") => `and ${number(amount)} more ${noun}`;
  /** @param {Lane} lane */
  const strip = (lane) => axis.strip(laneLink(lane), [lane]);
  if (lanes[0].kind !== "instance") {
    const rest = lanes.length > limit ? axis.caption(more(lanes.length - limit), "muted") : nothing;
    return [axis.caption(title, "group"), lanes.slice(0, limit).map(strip), rest];
  }
  const services = [...Map.groupBy(lanes, (lane) => lane.service)];
  const instances = param("service") ? limit : LANES.least;
  return [
    services.slice(0, limit).map(([service, own]) => {
      const rest = more(own.length - instances);
      return [
        axis.caption(html`Service <a href=${link("services", service)}>${service}</a>`, "group"),
        own.slice(0, instances).map(strip),
        own.length > instances
          ? axis.caption(param("service") ? rest : html`<a href=${linkWith({ service })}>${rest}</a>`, "muted")
          : nothing,
      ];
    }),
    services.length > limit ? axis.caption(more(services.length - limit, title.toLowerCase()), "group") : nothing,
  ];
}

/**
 * The time of an event links to the minutes around it. The first event of each day has the date.
 * @param {Entry[]} shown
 * @returns {(entry: Entry, at: number) => unknown}
 */
const eventItem = (shown) => (entry, at) => {
  const { mark, text, detail } = sentence(entry);
  /** @param {Entry} it */
  const day = (it) => dateTime(it.time).slice(0, 10);
  const around = linkWith({ range: "5m", until: new Date(entry.time + 2.5 * MINUTE_MILLIS).toISOString() });
  return html`${at === 0 || day(shown[at - 1]) !== day(entry) ? html`<li class="day muted">${day(entry)}</li>` : nothing}
    <li class="event">
      <a class="when" href=${around} title="Show the five minutes around ${dateTime(entry.time)}"
        >${timeOfDay(entry.time)}</a
      >
      ${mark}
      <div>
        <p>${text}</p>
        ${detail ? html`<p class="muted detail">${detail}</p>` : nothing}
      </div>
    </li>`;
};
