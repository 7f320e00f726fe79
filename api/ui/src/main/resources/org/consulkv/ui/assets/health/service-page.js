import { html, nothing } from "lit";
import { activityButton } from "../activity/log.js";
import { filterField, pagedTable } from "../components/lists.js";
import { tabs } from "../components/tabs.js";
import { empty, heading, loaded } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { count, matches, number } from "../core/format.js";
import { onNode } from "../core/nodes.js";
import { link, param, route } from "../core/router.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import "../identity/service-graph.js";
import { nodeLink } from "./agentless.js";
import { checkList } from "./checks.js";
import { conditionBadge } from "./conditions.js";
import { ANY_SERVER, READ_NODES } from "./health.js";
import { watchLostServers, withLost } from "./lost-servers.js";
import { instanceCrumbs, instancePage } from "./instance-page.js";
import {
  ADDRESS_COLUMN,
  INSTANCE_COLUMNS,
  countsOf,
  isAvailable,
  isSidecar,
  placeIn,
  searchTexts,
  withSidecars,
} from "./instances.js";
import { outageNotice, watchOutages } from "./outages.js";
import { publicationOf } from "./publication.js";
import { VERSION_COLUMN, rolloutNotices } from "./rollout.js";
import { serviceCondition } from "./summary.js";

/** @import { Instance, InstanceRow } from "./types.js" */

/** @type {import("../components/lists.js").Column<InstanceRow>[]} */
const COLUMNS = [
  ...INSTANCE_COLUMNS,
  {
    title: "Node",
    sortBy: (row) => row.Node.Node,
    cell: ({ Node }) => nodeLink(Node.Node, Node.Address),
  },
  ADDRESS_COLUMN,
  { title: "Checks", style: "wide", cell: (row) => checkList(row.Checks, placeIn(row)) },
];

/** The instances of one service, or the one that the parameters `node` and `instance` name. */
export default class ServicePage extends View {
  #shownInstance = param("instance");

  render() {
    const params = { ...ANY_SERVER, details: "" };
    const instances = this.watch({ path: `health/service/${encodeURIComponent(this.path)}`, params });
    const proxies = this.watch({ path: `health/connect/${encodeURIComponent(this.path)}`, params });
    /** @type {Instance[]} */
    const sidecars = proxies.data?.filter((/** @type {Instance} */ proxy) => isSidecar(proxy.Service)) ?? [];
    const lost = watchLostServers(this);
    /** @type {Instance[]} */
    const all = [...(instances.data ?? []), ...sidecars];
    const rows = withSidecars(
      all.map((it) => (lost.includes(it.Node.Node) ? { ...it, Checks: withLost(it.Checks, lost) } : it)),
    );
    // Without its sidecars, a failing instance could look healthy.
    const slower = instances.data === undefined ? instances : proxies;
    /** @param {() => unknown} show */
    const whenLoaded = (show) => loaded(slower, show);
    const known = slower.data ? rows : [];
    const outages = watchOutages(this, [instances], this.path);
    return param("instance") ? this.#instance(known, whenLoaded) : this.#service(known, whenLoaded, outages);
  }

  /** An instance is another page for the user, though not for the shell. */
  updated() {
    super.updated();
    if (this.#shownInstance === param("instance")) return;
    this.#shownInstance = param("instance");
    this.closest("main")?.focus({ preventScroll: true });
    scrollTo(0, 0);
  }

  /**
   * @param {InstanceRow[]} rows
   * @param {(show: () => unknown) => unknown} whenLoaded
   * @param {import("./outages.js").OutageReport} outages
   */
  #service(rows, whenLoaded, outages) {
    const own = rows.filter((row) => !isSidecar(row.Service) || row.Service.Service === this.path);
    const badge =
      own.length === 0 && outages.Outages.length > 0 ? conditionBadge({ Condition: "down" }) : healthBadge(own);
    const above = html`<a href=${link("services")}>Services</a>`;
    return html`
      ${heading(html`${this.path} ${badge}`, { above, below: availability(own), actions: [activityButton("service", this.path), dashboardLink(this.path)] })}
      ${outageNotice(outages)} ${rows.length > 0 ? rolloutNotices(rows) : nothing}
      ${tabs([
        { id: "instances", title: "Instances", show: () => whenLoaded(() => this.#list(rows)) },
        {
          id: "connections",
          title: "Connections",
          show: () => html`<service-graph .service=${this.path}></service-graph>`,
        },
      ])}
    `;
  }

  /**
   * @param {InstanceRow[]} rows
   * @param {(show: () => unknown) => unknown} whenLoaded
   */
  #instance(rows, whenLoaded) {
    const row = rows.find(({ Node, Service }) => Node.Node === param("node") && Service.ID === param("instance"));
    if (row) return instancePage(this, row, rows);
    return html`${heading(param("instance"), { above: instanceCrumbs(this.path) })}
    ${whenLoaded(() => empty(`No such instance ${onNode(param("node"))}`, this.#needs))}`;
  }

  get #needs() {
    return `${rule("service", this.path, "read")}\n${READ_NODES}`;
  }

  /** @param {InstanceRow[]} rows */
  #list(rows) {
    if (rows.length === 0) return empty("No instances", this.#needs);
    const shown = rows.filter((row) => matches(param("search"), searchTexts(row)));
    const idOf = (/** @type {InstanceRow} */ row) => `${row.Node.Node} ${row.Service.ID}`;
    const columns = rows.some(publicationOf) ? COLUMNS.toSpliced(-1, 0, VERSION_COLUMN) : COLUMNS;
    return html`<div class="row">${filterField("Search instances, nodes and tags")}</div>
      ${shown.length > 0 ? pagedTable(shown, idOf, columns) : empty("No instance matches")}`;
  }
}
customElements.define("service-page", ServicePage);

/** @param {string} service */
function dashboardLink(service) {
  if (!agent.dashboard) return nothing;
  const values = new Map([
    ["Service.Name", service],
    ["Service.Namespace", "default"],
    ["Service.Partition", "default"],
    ["Datacenter", route.datacenter],
  ]);
  const url = agent.dashboard.replace(/{{\s*(.*?)\s*}}/g, (_, name) => encodeURIComponent(values.get(name) ?? ""));
  return html`<a class="button" href=${url} target="_blank" rel="noopener noreferrer">Open dashboard</a>`;
}

/** @param {InstanceRow[]} rows */
const healthBadge = (rows) =>
  rows.length > 0 ? conditionBadge({ Condition: serviceCondition(countsOf(rows)) }) : nothing;

/** @param {InstanceRow[]} rows */
function availability(rows) {
  if (rows.length === 0) return "";
  const share = `${number(rows.filter(isAvailable).length)} of ${count(rows.length, "instance")} available`;
  const owner = isSidecar(rows[0].Service) && rows[0].Service.Proxy?.DestinationServiceName;
  return owner ? html`${share} · sidecar of <a href=${link("services", owner)}>${owner}</a>` : share;
}
