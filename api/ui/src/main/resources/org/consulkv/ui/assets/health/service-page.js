import { html } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { badge, empty, heading, loaded, tags } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { matches } from "../core/format.js";
import { encodePath, link, param } from "../core/router.js";
import { View } from "../core/view.js";
import { checkList } from "./checks.js";
import { ANY_SERVER, READ_NODES, addressOf, tally, worstFirst, worstOf } from "./health.js";

/** @typedef {import("./types.js").Instance & { Status: import("../components/widgets.js").Status }} Row */

/** The instances of one service. */
export default class ServicePage extends View {
  render() {
    const instances = this.watch({ path: `health/service/${encodePath(this.path)}`, params: ANY_SERVER, parse });
    const above = html`<a href=${link("services")}>Services</a>`;
    return html`
      ${heading(this.path, { above, actions: tally(instances.data ?? []) })}
      <div class="row">${filterField("Search instances, nodes and tags")}</div>
      ${loaded(instances, (rows) => this.#list(rows))}
    `;
  }

  /** @param {Row[]} rows */
  #list(rows) {
    if (rows.length === 0) return empty("No instances", `${rule("service", this.path, "read")}\n${READ_NODES}`);
    const shown = rows.filter((row) => matches(param("search"), [row.Service.ID, row.Node.Node, ...labelsOf(row)]));
    if (shown.length === 0) return empty("No instance matches");
    return pagedTable(shown, (row) => `${row.Node.Node} ${row.Service.ID}`, [
      { title: "Status", style: "narrow", cell: (row) => badge(row.Status) },
      {
        title: "Instance",
        cell: (row) =>
          html`<p>${row.Service.ID}</p>
            ${tags(labelsOf(row), Infinity)}`,
      },
      {
        title: "Node",
        cell: ({ Node, Service }) =>
          html` <a href=${link("nodes", Node.Node)}>${Node.Node}</a>
            <p><code>${addressOf(Service, Node.Address)}</code></p>`,
      },
      { title: "Checks", style: "wide", cell: (row) => checkList(this, row.Checks) },
    ]);
  }
}
customElements.define("service-page", ServicePage);

/** @param {string} text */
function parse(text) {
  /** @type {import("./types.js").Instance[]} */
  const instances = JSON.parse(text);
  return worstFirst(instances.map((instance) => ({ ...instance, Status: worstOf(instance.Checks) })));
}

/** @param {Row} row */
function labelsOf({ Service }) {
  return [...(Service.Tags ?? []), ...Object.entries(Service.Meta ?? {}).map((entry) => entry.join("="))];
}
