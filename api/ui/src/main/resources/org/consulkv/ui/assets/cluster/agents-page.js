import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { filterField, pagedTable } from "../components/lists.js";
import { badge, empty, figure, heading, loaded } from "../components/widgets.js";
import { rule, write } from "../core/api.js";
import { count, matches, number } from "../core/format.js";
import { link, param, route } from "../core/router.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { AGENTS, ALIVE, FAILED, LEAVING, LEFT, release, releaseText } from "./agents.js";

/** @import { Agent } from "./agents.js" */

/** Worst first. */
const STATUSES = [FAILED, LEAVING, ALIVE, LEFT];
const STATUS_NAMES = { [FAILED]: "failed", [LEAVING]: "leaving", [ALIVE]: "alive", [LEFT]: "left" };
const SHOWN_RELEASES = 4;

/** @param {Agent} row */
const hasFailed = (row) => row.Status === FAILED && !row.Restarting;

/** @param {Agent} row */
const roleOf = (row) => (row.Server ? "server" : "client");

/** @param {Agent} row */
const rankOf = (row) => STATUSES.indexOf(row.Status);

/** The agents of a datacenter, as gossip knows them. */
export default class AgentsPage extends View {
  render() {
    const agents = this.watch(AGENTS);
    const below = "Servers and clients in the gossip pool";
    return html`${heading("Agents", { below })} ${loaded(agents, (all) => this.#agents(all, () => agents.refresh()))}`;
  }

  /**
   * @param {Agent[]} all
   * @param {() => void} refresh
   */
  #agents(all, refresh) {
    if (all.length === 0) return empty("No agents", rule("node_prefix", "", "read"));
    const rows = all
      .filter((row) =>
        matches(param("search"), [row.Name, row.Address, roleOf(row), releaseText(row), STATUS_NAMES[row.Status]]),
      )
      .sort((a, b) => rankOf(a) - rankOf(b) || Number(b.Server) - Number(a.Server) || (a.Name < b.Name ? -1 : 1));
    /** @type {import("../components/lists.js").Column<Agent>[]} */
    const columns = [
      { title: "Status", style: "narrow", cell: status, sortBy: rankOf },
      { title: "Agent", cell: name, sortBy: (row) => row.Name },
      { title: "Role", cell: roleOf, sortBy: roleOf },
      { title: "Address", cell: (row) => html`<code>${row.Address}</code>` },
      { title: "Release", cell: release, sortBy: releaseText },
    ];
    // The endpoint that removes agents is not forwarded to other datacenters.
    const isRemovable = route.datacenter === agent.datacenter && rows.some(hasFailed);
    if (isRemovable && this.mayWrite("operator")) {
      columns.push({ title: "Actions", style: "narrow", cell: (row) => removeButton(row, refresh) });
    }
    return html`
      ${figures(all)}
      <div class="row">${filterField("Search by name, status or release")}</div>
      ${rows.length > 0 ? pagedTable(rows, (row) => row.Name, columns) : empty("No agent matches")}
    `;
  }
}
customElements.define("agents-page", AgentsPage);

/** @param {Agent} row */
function status({ Status, Restarting }) {
  if (Restarting) return badge("warning", "restarting");
  if (Status === LEFT) return html`<span class="tag">left</span>`;
  return badge(Status === ALIVE ? "passing" : Status === LEAVING ? "warning" : "critical", STATUS_NAMES[Status]);
}

/**
 * An agent that has left is not in the catalog.
 * @param {Agent} row
 */
const name = ({ Name, Status }) => (Status === LEFT ? Name : html`<a href=${link("nodes", Name)}>${Name}</a>`);

/** @param {Agent[]} all */
function figures(all) {
  const members = all.filter((row) => row.Status !== LEFT);
  /**
   * @param {string} label
   * @param {Agent[]} agents
   */
  const alive = (label, agents) => {
    const failed = agents.filter(hasFailed).length;
    const value = `${number(agents.filter((row) => row.Status === ALIVE).length)} of ${number(agents.length)}`;
    return figure(label, value, failed > 0 ? badge("critical", `${number(failed)} failed`) : "none failed");
  };
  const releases = [...Map.groupBy(members, releaseText).values()].sort((a, b) => b.length - a.length);
  const shares = releases
    .slice(0, SHOWN_RELEASES)
    .map((agents) => html`<li>${release(agents[0])} on ${count(agents.length, "agent")}</li>`);
  return html`<div class="grid">
    ${alive(
      "Servers alive",
      members.filter((row) => row.Server),
    )}
    ${alive(
      "Clients alive",
      members.filter((row) => !row.Server),
    )}
    ${figure(
      "Releases",
      releases.length,
      html`<ul>
        ${shares}
      </ul>`,
    )}
  </div>`;
}

/**
 * @param {Agent} row
 * @param {() => void} refresh
 */
function removeButton(row, refresh) {
  if (!hasFailed(row)) return nothing;
  const { Name, Server } = row;
  const open = () =>
    openDialog({
      title: `Remove ${Name}`,
      action: "Remove",
      destructive: true,
      confirmation: Server ? Name : undefined,
      content: () =>
        html`<p>
          Use this for a machine that will not return. The agent counts as having left, and its node, services and
          checks are removed from the catalog. ${Server ? "The server is also removed from the Raft group." : ""}
        </p>`,
      async submit() {
        await write({ path: `agent/force-leave/${encodeURIComponent(Name)}`, needs: 'operator = "write"' });
        refresh();
        return `Removed ${Name}`;
      },
    });
  return html`<button aria-label="Remove ${Name}" @click=${open}>Remove</button>`;
}
