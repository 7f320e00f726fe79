import { html } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { badge, empty, facts, heading, loaded, tags } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { matches } from "../core/format.js";
import { encodePath, link, param } from "../core/router.js";
import { View } from "../core/view.js";
import { checkList } from "./checks.js";
import { ANY_SERVER, addressOf, worstFirst, worstOf } from "./health.js";

/** @import { NodeDetails } from "./types.js" */

/** One node with its checks and service instances. */
export default class NodePage extends View {
  render() {
    const node = this.watch({ path: `internal/ui/node/${encodePath(this.path)}`, params: ANY_SERVER });
    const actions = node.data && badge(worstOf(node.data.Checks ?? []));
    return html`
      ${heading(this.path, { above: html`<a href=${link("nodes")}>Nodes</a>`, actions })}
      ${loaded(node, (details) => this.#details(details), empty("No such node", rule("node", this.path, "read")))}
    `;
  }

  /** @param {NodeDetails} node */
  #details(node) {
    return html`
      <div class="grid">
        <div class="card">${facts({ ...node.Meta, Address: node.Address, ID: node.ID })}</div>
        <div class="card">${checkList(this, checksOf(node, ""))}</div>
      </div>
      <h2>Service instances</h2>
      <div class="row">${filterField("Search services and tags")}</div>
      ${this.#instances(node)}
    `;
  }

  /** @param {NodeDetails} node */
  #instances(node) {
    const nodeChecks = checksOf(node, "");
    const rows = (node.Services ?? [])
      .filter((service) => matches(param("search"), [service.Service, service.ID, ...(service.Tags ?? [])]))
      .map((service) => ({ ...service, Status: worstOf([...nodeChecks, ...checksOf(node, service.ID)]) }));
    if (rows.length === 0) return empty("No instances");
    return pagedTable(worstFirst(rows), (row) => row.ID, [
      { title: "Status", style: "narrow", cell: (row) => badge(row.Status) },
      {
        title: "Instance",
        cell: (row) => html`<a href=${link("services", row.Service)}>${row.ID}</a> ${tags(row.Tags)}`,
      },
      { title: "Address", cell: (row) => html`<code>${addressOf(row, node.Address)}</code>` },
      { title: "Checks", style: "wide", cell: (row) => checkList(this, checksOf(node, row.ID)) },
    ]);
  }
}
customElements.define("node-page", NodePage);

/**
 * @param {NodeDetails} node
 * @param {string} serviceId empty for the checks of the node itself
 */
function checksOf(node, serviceId) {
  return node.Checks?.filter((check) => check.ServiceID === serviceId) ?? [];
}
