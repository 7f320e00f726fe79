import { html } from "lit";
import { filterField, filterToggle, pagedTable } from "../components/lists.js";
import { badge, empty, heading, loaded, tags } from "../components/widgets.js";
import { matches } from "../core/format.js";
import { link, param } from "../core/router.js";
import { View } from "../core/view.js";
import { failureList } from "./checks.js";
import { READ_CATALOG, tally, watchSummary } from "./health.js";

/** @import { ServiceRow, Summary } from "./types.js" */

/** @type {import("../components/lists.js").Column<ServiceRow>[]} */
const COLUMNS = [
  { title: "Status", style: "narrow", cell: (row) => badge(row.Status) },
  { title: "Service", cell: (row) => html`<a href=${link("services", row.Name)}>${row.Name}</a> ${tags(row.Tags)}` },
  { title: "Failing checks", style: "wide", cell: (row) => failureList(row.Failures, ({ Node }) => `on ${Node}`) },
  {
    title: "Passing",
    style: "numeric",
    cell: (row) => `${row.Passing} of ${row.Passing + row.Warning + row.Critical}`,
  },
];

/** All services, the unhealthy ones first and with their reasons. */
export default class ServicesPage extends View {
  render() {
    const summary = watchSummary(this);
    return html`
      ${heading("Services", { actions: tally(summary.data?.Services ?? []) })}
      <div class="row">
        ${filterField("Search services")} ${filterField("Tag", "tag")} ${filterField("Node", "node")}
        ${filterToggle("Only unhealthy", "unhealthy")}
      </div>
      ${loaded(summary, list)}
    `;
  }
}
customElements.define("services-page", ServicesPage);

/** @param {Summary} summary */
function list({ Services }) {
  if (Services.length === 0) return empty("No services", READ_CATALOG);
  const [search, tag, node, unhealthy] = ["search", "tag", "node", "unhealthy"].map(param);
  const shown = Services.filter(
    (row) =>
      matches(search, [row.Name]) &&
      matches(tag, row.Tags) &&
      matches(node, row.Nodes) &&
      (!unhealthy || row.Status !== "passing"),
  );
  return shown.length > 0 ? pagedTable(shown, (row) => row.Name, COLUMNS) : empty("No service matches");
}
