// The page of the virtual node. It may hold all instances of a datacenter, so the server pages and searches them.
import { html } from "lit";
import { filterField, pageOffset, pager, table } from "../components/lists.js";
import { tabs } from "../components/tabs.js";
import { empty, heading } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { Debounced } from "../core/debounced.js";
import { count, number } from "../core/format.js";
import { WITHOUT_AGENT } from "../core/nodes.js";
import { param } from "../core/router.js";
import { agentlessNotice } from "./agentless.js";
import { ANY_SERVER } from "./health.js";
import { withSidecars } from "./instances.js";

/** @import { Column } from "../components/lists.js" */
/** @import { Instance, InstanceRow } from "./types.js" */
/** @typedef {{ Exists: boolean, Rows: Instance[], Total: number, Instances: number, Failing: number }} Page */

/** The query for the page of instances that the route names. */
export class AgentlessQuery {
  #search = new Debounced(async (/** @type {string} */ text) => text);
  #firstSearch = param("search");
  /** The number of rows in the last result, which limits the page number. @type {number | undefined} */
  #total;

  /**
   * @param {import("../core/view.js").View} view
   * @returns {import("../core/live.js").Live<Page>}
   */
  watch(view) {
    const search = this.#search.of(param("search")) ?? this.#firstSearch;
    const params = { ...ANY_SERVER, search, offset: pageOffset(this.#total) };
    const page = view.watch({ path: "internal/ui/agentless", params, pauseMillis: search ? 3000 : 1000 });
    if (page.data && page.data.Total !== this.#total) {
      this.#total = page.data.Total;
      queueMicrotask(() => view.requestUpdate());
    }
    return page;
  }
}

/**
 * @param {Page} page
 * @param {Column<InstanceRow>[]} columns
 * @param {unknown} above the breadcrumbs
 */
export function virtualNodePage(page, columns, above) {
  const below = `${count(page.Instances, "instance")}, ${number(page.Failing)} not passing`;
  return html`
    ${heading(WITHOUT_AGENT, { above, below })}
    ${agentlessNotice(
      `These instances and sessions have no agent: they are registered with the cluster.
      The leader runs their checks, and the failure of an agent or of a single server does not affect them.`,
    )}
    ${tabs([
      { id: "instances", title: "Instances", show: () => instanceList(page, columns) },
      { id: "sessions", title: "Sessions", show: () => html`<node-sessions class="stack"></node-sessions>` },
    ])}
  `;
}

/**
 * @param {Page} page
 * @param {Column<InstanceRow>[]} columns
 */
function instanceList({ Rows, Total, Instances }, columns) {
  if (Instances === 0) return empty("No instances", rule("service_prefix", "", "read"));
  const unsorted = columns.map((column) => ({ ...column, sortBy: undefined }));
  return html`<div class="row">${filterField("Search services, addresses and tags")}</div>
    ${Total > 0 ? table(withSidecars(Rows), (row) => row.Service.ID, unsorted) : empty("No instance matches")}
    ${pager(Total)}`;
}
