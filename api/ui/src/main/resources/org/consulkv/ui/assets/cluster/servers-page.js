import { html, nothing } from "lit";
import { table } from "../components/lists.js";
import { badge, elapsed, figure, heading, loaded, tags } from "../components/widgets.js";
import { count, number } from "../core/format.js";
import { link } from "../core/router.js";
import { View } from "../core/view.js";

/**
 * @typedef {object} Server
 * @property {string} ID
 * @property {string} Name
 * @property {string} Address
 * @property {string} Status leader, voter, non-voter or staging
 * @property {string} Version
 * @property {boolean} Healthy
 * @property {number} LastIndex
 * @property {string} LastContact
 * @property {string} StableSince
 */

const OPERATOR_QUERY = { needs: 'operator = "read"', pollMillis: 2000 };

/** The servers as the leader sees them. */
export default class ServersPage extends View {
  render() {
    const state = this.watch({ path: "operator/autopilot/state", ...OPERATOR_QUERY });
    return html`
      ${heading("Servers", { below: "The members of the Raft group, as the leader sees them" })}
      ${loaded(state, servers)} ${state.error?.isTemporary ? this.#lastKnownMembers() : nothing}
    `;
  }

  /** Without a leader, any server can still name the members. */
  #lastKnownMembers() {
    /** @type {{ ID: string, Node: string, Address: string, Voter: boolean }[] | undefined} */
    const members = this.watch({ path: "operator/raft/configuration", params: { stale: "" }, ...OPERATOR_QUERY }).data
      ?.Servers;
    if (!members) return nothing;
    const list = table(members, (row) => row.ID, [
      { title: "Server", cell: (row) => row.Node },
      { title: "Address", cell: (row) => html`<code>${row.Address}</code>` },
      { title: "Role", cell: (row) => (row.Voter ? "voter" : "non-voter") },
    ]);
    return html`<h2>Last known members</h2>
      ${list}`;
  }
}
customElements.define("servers-page", ServersPage);

/** @param {{ Servers: Record<string, Server>, Leader: string, FailureTolerance: number }} state */
function servers({ Servers, Leader, FailureTolerance }) {
  const rows = Object.values(Servers).sort((a, b) => a.Name.localeCompare(b.Name));
  const leader = rows.find((row) => row.ID === Leader);
  const versions = [...new Set(rows.map((row) => row.Version))];
  const version = versions.length > 1 ? badge("warning", "Mixed versions") : `version ${versions}`;
  const healthy = `${rows.filter((row) => row.Healthy).length} of ${rows.length}`;
  const tolerance = FailureTolerance > 0 ? "can fail without an outage" : badge("warning", "No redundancy");
  return html`
    <div class="grid">
      ${figure("Leader", leader?.Name ?? "None", leader && `at log index ${number(leader.LastIndex)}`)}
      ${figure("Healthy servers", healthy, version)}
      ${figure("Failure tolerance", count(FailureTolerance, "server"), tolerance)}
    </div>
    ${table(rows, (row) => row.ID, columns(leader?.LastIndex ?? 0))}
  `;
}

/**
 * @param {number} leaderIndex
 * @returns {import("../components/lists.js").Column<Server>[]}
 */
function columns(leaderIndex) {
  return [
    {
      title: "Status",
      style: "narrow",
      cell: (row) => (row.Healthy ? badge("passing", "healthy") : badge("critical", "unhealthy")),
    },
    { title: "Server", cell: (row) => html`<a href=${link("nodes", row.Name)}>${row.Name}</a> ${tags([row.Status])}` },
    { title: "Address", cell: (row) => html`<code>${row.Address}</code>` },
    { title: "Version", style: "numeric", cell: (row) => row.Version },
    { title: "Entries behind", style: "numeric", cell: (row) => number(Math.max(0, leaderIndex - row.LastIndex)) },
    { title: "Last contact", style: "numeric", cell: (row) => row.LastContact.replace(/(\.\d)\d+/, "$1") },
    { title: "Status for", style: "numeric", cell: (row) => elapsed(row.StableSince) },
  ];
}
