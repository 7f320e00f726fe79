import { html, nothing } from "lit";
import { activityButton } from "../activity/log.js";
import { copyButton } from "../components/copy.js";
import { filterField, pagedTable } from "../components/lists.js";
import { tabs } from "../components/tabs.js";
import { empty, facts, heading, loaded } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { matches } from "../core/format.js";
import { WITHOUT_AGENT, isVirtual } from "../core/nodes.js";
import { link, param } from "../core/router.js";
import { View } from "../core/view.js";
import { checkCards } from "./check-cards.js";
import { checkList, isMaintenance } from "./checks.js";
import { conditionBadge } from "./conditions.js";
import { ANY_SERVER, worstOf } from "./health.js";
import { watchLostServers, withLost } from "./lost-servers.js";
import { locality, metadata } from "./instance-page.js";
import { ADDRESS_COLUMN, INSTANCE_COLUMNS, countsOf, placeIn, searchTexts, withSidecars } from "./instances.js";
import { maintenanceButton, maintenanceNotice } from "./maintenance.js";
import "./node-sessions.js";
import { nodeCondition } from "./summary.js";
import { AgentlessQuery, virtualNodePage } from "./virtual-node.js";

/** @import { DetailedCheck, InstanceRow, NodeDetails } from "./types.js" */

/** @type {import("../components/lists.js").Column<InstanceRow>[]} */
const COLUMNS = [
  ...INSTANCE_COLUMNS,
  {
    title: "Service",
    sortBy: (row) => row.Service.Service,
    cell: ({ Service }) => html`<a href=${link("services", Service.Service)}>${Service.Service}</a>`,
  },
  ADDRESS_COLUMN,
  { title: "Checks", style: "wide", cell: ownChecks },
];

/** One node with its service instances, checks and sessions. */
export default class NodePage extends View {
  #agentless = new AgentlessQuery();

  render() {
    const virtual = isVirtual(this.path) ? this.#agentless.watch(this) : undefined;
    if (virtual?.data?.Exists) return virtualNodePage(virtual.data, COLUMNS, crumbs());
    if (virtual && virtual.data === undefined) {
      return html`${heading(WITHOUT_AGENT, { above: crumbs() })} ${loaded(virtual, () => nothing)}`;
    }
    const name = encodeURIComponent(this.path);
    const node = this.watch({ path: `internal/ui/node/${name}`, params: ANY_SERVER });
    const checks = this.watch({ path: `health/node/${name}`, params: { ...ANY_SERVER, details: "" } });
    if (node.data && checks.data) return this.#details(node.data, withLost(checks.data, watchLostServers(this)));
    const missing = empty("No such node", rule("node", this.path, "read"));
    return html`${heading(this.path, { above: crumbs() })} ${loaded(node.data ? checks : node, () => nothing, missing)}`;
  }

  /**
   * @param {NodeDetails} node
   * @param {DetailedCheck[]} checks those of the node and of its instances
   */
  #details(node, checks) {
    const byService = Map.groupBy(checks, (check) => check.ServiceID);
    const all = byService.get("") ?? [];
    const maintenance = all.find(isMaintenance);
    const own = all.filter((check) => !isMaintenance(check));
    const rows = withSidecars(
      (node.Services ?? []).map((Service) => ({
        Node: node,
        Service,
        Checks: [...all, ...(byService.get(Service.ID) ?? [])],
      })),
    );
    const actions = [
      activityButton("node", node.Node),
      maintenanceButton(this, { node: node.Node, isOn: Boolean(maintenance) }),
    ];
    const Condition = nodeCondition({ Own: all, Instances: countsOf(rows), Failures: checks });
    const showsCause = worstOf(own) !== "passing" && param("tab") !== "checks";
    return html`
      ${heading(html`${this.path} ${conditionBadge({ Condition })}`, { above: crumbs(), actions })}
      ${maintenance ? maintenanceNotice(maintenance, "This node") : nothing}
      <div class="card stack">
        ${facts({
          Address: html`<code>${node.Address}</code> ${copyButton("address", node.Address)}`,
          Locality: locality(node.Locality),
          ID: node.ID && html`<code>${node.ID}</code>`,
          Metadata: metadata(node.Meta),
        })}
        ${showsCause ? checkList(own, () => "of the node") : nothing}
      </div>
      ${tabs([
        { id: "instances", title: counted("Instances", rows), show: () => instanceList(rows) },
        { id: "checks", title: counted("Node checks", own), show: () => checkCards(own, () => "") },
        { id: "sessions", title: "Sessions", show: () => html`<node-sessions class="stack"></node-sessions>` },
      ])}
    `;
  }
}
customElements.define("node-page", NodePage);

const crumbs = () => html`<a href=${link("nodes")}>Nodes</a>`;

/**
 * @param {string} title
 * @param {unknown[]} items
 */
const counted = (title, items) => html`${title} <span class="tag">${items.length}</span>`;

/** @param {InstanceRow[]} rows */
function instanceList(rows) {
  if (rows.length === 0) return empty("No instances", rule("service_prefix", "", "read"));
  const shown = rows.filter((row) => matches(param("search"), searchTexts(row)));
  return html`<div class="row">${filterField("Search services and tags")}</div>
    ${shown.length > 0 ? pagedTable(shown, (row) => row.Service.ID, COLUMNS) : empty("No instance matches")}`;
}

/**
 * The failures of the node are shown once, above the list.
 * @param {InstanceRow} row
 */
function ownChecks(row) {
  const own = row.Checks.filter((check) => check.ServiceID);
  const isAffected = worstOf(own) === "passing" && row.State !== "passing";
  return isAffected ? html`<span class="muted">Affected by this node</span>` : checkList(own, placeIn(row));
}
