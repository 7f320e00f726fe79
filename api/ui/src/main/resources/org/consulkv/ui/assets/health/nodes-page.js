import { html } from "lit";
import { filterField, filterToggle, pagedTable } from "../components/lists.js";
import { badge, empty, heading, loaded } from "../components/widgets.js";
import { matches, number } from "../core/format.js";
import { link, param } from "../core/router.js";
import { View } from "../core/view.js";
import { failureList } from "./checks.js";
import { READ_NODES, tally, watchSummary } from "./health.js";

/** @import { NodeRow, Summary } from "./types.js" */

/** @type {import("../components/lists.js").Column<NodeRow>[]} */
const COLUMNS = [
  { title: "Status", style: "narrow", cell: (row) => badge(row.Status) },
  { title: "Node", cell: (row) => html`<a href=${link("nodes", row.Name)}>${row.Name}</a>` },
  { title: "Address", cell: (row) => html`<code>${row.Address}</code>` },
  {
    title: "Failing checks",
    style: "wide",
    cell: (row) => failureList(row.Failures, ({ ServiceName }) => ServiceName && `of ${ServiceName}`),
  },
  { title: "Instances", style: "numeric", cell: (row) => number(row.Instances) },
];

/** All nodes, the unhealthy ones first and with their reasons. */
export default class NodesPage extends View {
  render() {
    const summary = watchSummary(this);
    return html`
      ${heading("Nodes", { actions: tally(summary.data?.Nodes ?? []) })}
      <div class="row">${filterField("Search names and addresses")} ${filterToggle("Only unhealthy", "unhealthy")}</div>
      ${loaded(summary, list)}
    `;
  }
}
customElements.define("nodes-page", NodesPage);

/** @param {Summary} summary */
function list({ Nodes }) {
  if (Nodes.length === 0) return empty("No nodes", READ_NODES);
  const [search, unhealthy] = ["search", "unhealthy"].map(param);
  const shown = Nodes.filter(
    (row) => matches(search, [row.Name, row.Address]) && (!unhealthy || row.Status !== "passing"),
  );
  return shown.length > 0 ? pagedTable(shown, (row) => row.Name, COLUMNS) : empty("No node matches");
}
