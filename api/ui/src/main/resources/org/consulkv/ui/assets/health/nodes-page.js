import { html, nothing } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { empty, heading, loaded } from "../components/widgets.js";
import { count, matches } from "../core/format.js";
import { VIRTUAL_NODE, isVirtual } from "../core/nodes.js";
import { link, param } from "../core/router.js";
import { View } from "../core/view.js";
import { nodeCauses } from "./causes.js";
import { availability, conditionBadge, conditionCounts, hasChosenCondition } from "./conditions.js";
import { READ_NODES } from "./health.js";
import { availableShare, rank, total, watchSummary } from "./summary.js";

/** @import { NodeRow, Summary } from "./summary-types.js" */

/** @type {import("../components/lists.js").Column<NodeRow>[]} */
const COLUMNS = [
  {
    title: "Status",
    style: "narrow",
    cell: (row) => conditionBadge(row),
    sortBy: rank,
  },
  {
    title: "Node",
    cell: (row) => html`<a href=${link("nodes", row.Name)}>${row.Name}</a>`,
    sortBy: (row) => row.Name,
  },
  {
    title: "Address",
    cell: (row) => html`<code>${row.Address}</code>`,
    sortBy: (row) => row.Address,
  },
  { title: "Cause", style: "wide", cell: nodeCauses },
  {
    title: "Available",
    style: "numeric",
    cell: (row) => (total(row.Instances) > 0 ? availability(row) : html`<span class="muted">no instances</span>`),
    sortBy: availableShare,
  },
];

/** All machines, the worst first and with their reasons. */
export default class NodesPage extends View {
  render() {
    return html`${heading("Nodes")} ${loaded(watchSummary(this, true), list)}`;
  }
}
customElements.define("nodes-page", NodesPage);

/** @param {Summary} summary */
function list({ Nodes }) {
  if (Nodes.length === 0) return empty("No nodes", READ_NODES);
  const virtual = Nodes.find((row) => isVirtual(row.Name, row.Address));
  const found = Nodes.filter((row) => row !== virtual && matches(param("search"), [row.Name, row.Address]));
  const shown = found.filter(hasChosenCondition);
  return html`
    ${conditionCounts("Nodes by status", found)}
    <div class="row">${filterField("Search names and addresses")}</div>
    ${shown.length > 0 ? pagedTable(shown, (row) => row.Name, COLUMNS) : empty("No node matches")}
    ${virtual ? withoutAgent(virtual) : nothing}
  `;
}

/** @param {NodeRow} virtual */
const withoutAgent = ({ Instances }) =>
  html`<p><a href=${link("nodes", VIRTUAL_NODE)}>${count(total(Instances), "instance")} with no agent</a></p>`;
