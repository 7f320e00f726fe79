import { html, nothing } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { empty, loaded, tags } from "../components/widgets.js";
import { rule } from "../core/api.js";
import { matches } from "../core/format.js";
import { isVirtual } from "../core/nodes.js";
import { param } from "../core/router.js";
import { View } from "../core/view.js";
import { effectOnKeys, lockDelay, openEndSession } from "./sessions.js";

/** @import { Session } from "./sessions.js" */

/** @type {import("../components/lists.js").Column<Session>[]} */
const COLUMNS = [
  {
    title: "Session",
    sortBy: (session) => session.Name,
    cell: ({ Name, ID }) =>
      html`<p>${Name}</p>
        <code class="muted">${ID}</code>`,
  },
  { title: "Depends on checks", cell: (session) => tags(checksOf(session)) },
  { title: "When it ends", cell: (session) => `Its keys are ${effectOnKeys(session)}` },
  { title: "TTL", style: "numeric", cell: ({ TTL }) => TTL || "none" },
  { title: "Lock delay", style: "numeric", cell: lockDelay },
];

/** @type {import("../components/lists.js").Column<Session>} */
const END = {
  title: "Action",
  style: "narrow",
  cell: (session) =>
    html`<button aria-label="End ${session.Name || session.ID}" @click=${() => openEndSession(session)}>End</button>`,
};

/** The sessions of the node that the route names. */
class NodeSessions extends View {
  render() {
    const needs = rule("session", this.path, "read");
    const sessions = this.watch({ path: `session/node/${encodeURIComponent(this.path)}`, needs });
    const columns = this.mayWrite("session", this.path) ? [...COLUMNS, END] : COLUMNS;
    return loaded(sessions, (/** @type {Session[]} */ all) => {
      if (all.length === 0) return empty("No sessions", needs);
      const shown = all.filter(({ Name, ID }) => matches(param("search"), [Name, ID]));
      const lifetime = html`<p class="muted">
        These sessions belong to no agent. Only their TTL, their checks or a request ends them.
      </p>`;
      return html`${isVirtual(this.path) ? lifetime : nothing}
        <div class="row">${filterField("Search names and IDs")}</div>
        ${shown.length > 0 ? pagedTable(shown, ({ ID }) => ID, columns) : empty("No session matches")}`;
    });
  }
}
customElements.define("node-sessions", NodeSessions);

/** @param {Session} session */
const checksOf = ({ Checks, NodeChecks, ServiceChecks }) => [
  ...new Set([...(Checks ?? []), ...(NodeChecks ?? []), ...(ServiceChecks ?? []).map(({ ID }) => ID)]),
];
