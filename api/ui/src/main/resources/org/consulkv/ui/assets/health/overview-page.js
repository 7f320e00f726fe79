import { html } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { badge, empty, figure, heading, loaded } from "../components/widgets.js";
import { matches, number } from "../core/format.js";
import { link, param, route } from "../core/router.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { failingFor, output } from "./checks.js";
import { READ_CATALOG, statusOf, tally, watchSummary } from "./health.js";

/** @import { Failure, Summary } from "./types.js" */

/** @type {import("../components/lists.js").Column<Failure>[]} */
const COLUMNS = [
  { title: "Status", style: "narrow", cell: (failure) => badge(statusOf(failure)) },
  {
    title: "Service",
    cell: ({ ServiceName: name }) =>
      name ? html`<a href=${link("services", name)}>${name}</a>` : html`<span class="muted">whole node</span>`,
  },
  { title: "Node", cell: ({ Node }) => html`<a href=${link("nodes", Node)}>${Node}</a>` },
  { title: "Check", style: "wide", cell: (failure) => html`${failure.Name || failure.CheckID}${output(failure)}` },
  { title: "Failing for", style: "numeric", cell: failingFor },
];

/** What is unhealthy, since when, and why. */
export default class OverviewPage extends View {
  render() {
    return html`
      ${heading("Overview", { below: `Health of the datacenter ${route.datacenter}` })}
      ${loaded(watchSummary(this), overview)}
    `;
  }
}
customElements.define("overview-page", OverviewPage);

/** @param {Summary} summary */
function overview({ Services, Nodes, Failures }) {
  if (Nodes.length === 0) return empty("No nodes or services", READ_CATALOG);
  const shown = Failures.filter((row) => matches(param("search"), [row.ServiceName, row.Node, row.Name, row.Output]));
  const allPassing = agent.aclEnabled ? "All checks that your token may read are passing" : "All checks are passing";
  const none = empty(Failures.length > 0 ? "No failing check matches" : allPassing);
  return html`
    <div class="grid">
      ${figure("Services", number(Services.length), tally(Services))}
      ${figure("Nodes", number(Nodes.length), tally(Nodes))}
      ${figure("Failing checks", number(Failures.length), tally(Failures))}
    </div>
    <h2>Failing checks</h2>
    <div class="row">${filterField("Search services, nodes and output")}</div>
    ${shown.length > 0 ? pagedTable(shown, (row) => `${row.Node} ${row.CheckID}`, COLUMNS) : none}
  `;
}
