import { html, nothing } from "lit";
import { pagedTable, table } from "../components/lists.js";
import { badge, elapsed, figure, heading, loaded, problem, tags } from "../components/widgets.js";
import { count, number } from "../core/format.js";
import { link } from "../core/router.js";
import { cluster } from "../core/state.js";
import { View } from "../core/view.js";
import { ALIVE, FAILED, LEFT, SERVERS, release, releaseText } from "./agents.js";
import { otherFindings, urgentFindings, watchFindings } from "./findings.js";

/** @import { Agent } from "./agents.js" */

/** @typedef {{ State: string, Cause: string, Detail: string, Advice: string }} Condition */

/**
 * @typedef {object} Server
 * @property {string} ID
 * @property {string} Name
 * @property {string} Address
 * @property {string} Status leader, voter, non-voter or staging
 * @property {boolean} Healthy
 * @property {number} LastIndex
 * @property {string} LastContact
 * @property {string} StableSince
 * @property {Condition} [Condition] only for a degraded server
 */

/** @typedef {{ StateVersion: number, LatestVersion: number, Finalized: boolean, CanFinalize: boolean }} Upgrade */

const OPERATOR_QUERY = { needs: 'operator = "read"', pollMillis: 2000 };
const CONSUL_CLIENTS = { path: "operator/consul-clients", ...OPERATOR_QUERY, pollMillis: 5000 };
const UPGRADE = { path: "operator/upgrade", ...OPERATOR_QUERY, pollMillis: 5000 };
const NAMED_AGENTS = 5;

/** The servers as the leader sees them or, without one, as any server does. */
export default class ServersPage extends View {
  render() {
    const report = watchFindings(this);
    const seenBy = cluster.lacksLeader ? "a remaining server" : "the leader";
    return html`
      ${heading("Servers", { below: `The members of the Raft group, as ${seenBy} sees them` })}
      ${urgentFindings(report)} ${this.#consulServers()} ${this.#consulAgents()}
      ${cluster.lacksLeader ? this.#lastKnownMembers() : this.#members()} ${this.#datacenters()}
      ${otherFindings(report)}
    `;
  }

  #members() {
    const agents = this.watch(SERVERS).data ?? [];
    const upgrade = this.watch(UPGRADE).data;
    const state = this.watch({ path: "operator/autopilot/state", ...OPERATOR_QUERY });
    return loaded(state, (it) => servers(it, agents, upgrade));
  }

  /** Warns of Consul servers that run although these servers have replaced them. */
  #consulServers() {
    /** @type {string[]} */
    const names = this.watch(CONSUL_CLIENTS).data?.Conflicts ?? [];
    if (names.length === 0) return nothing;
    return problem(
      `Consul servers run in the pool: ${names.join(", ")}. Agents may read outdated data from them. ` +
        "Stop them, and change the gossip key.",
    );
  }

  /** Warns of Consul client agents that these servers do not serve correctly. */
  #consulAgents() {
    /** @type {{ Node: string, Reason: string }[]} */
    const agents = this.watch(CONSUL_CLIENTS).data?.Unsupported ?? [];
    if (agents.length === 0) return nothing;
    const named = agents.slice(0, NAMED_AGENTS).map(({ Node, Reason }) => `${Node} (${Reason})`);
    return problem(
      `Consul agents are not supported: ${named.join(", ")}${agents.length > NAMED_AGENTS ? " and more" : ""}. ` +
        "Change their release, or deregister these proxies.",
    );
  }

  /** Only servers are members of the WAN pool, so a client agent shows nothing here. */
  #datacenters() {
    /** @type {{ Name: string, Status: number, Tags: { dc: string } }[]} */
    const members =
      this.watch({ path: "agent/members", params: { wan: 1, dc: undefined }, pollMillis: 5000 }).data ?? [];
    const present = members.filter(({ Status }) => Status !== LEFT);
    const rows = [...Map.groupBy(present, ({ Tags }) => Tags.dc)]
      .map(([name, all]) => ({ name, total: all.length, alive: all.filter(({ Status }) => Status === ALIVE).length }))
      .sort((a, b) => a.alive / a.total - b.alive / b.total || (a.name < b.name ? -1 : 1));
    if (rows.length < 2) return nothing;
    const list = pagedTable(rows, (row) => row.name, [
      { title: "Status", style: "narrow", cell: reachability },
      { title: "Datacenter", cell: ({ name }) => html`<a href=${link("servers", "", name)}>${name}</a>` },
      { title: "Servers alive", style: "numeric", cell: ({ alive, total }) => `${alive} of ${total}` },
    ]);
    return html`<h2>Datacenters</h2>
      ${list}`;
  }

  /** Without a leader, any server can still name the members. */
  #lastKnownMembers() {
    const members = this.watch({ path: "operator/raft/configuration", ...OPERATOR_QUERY });
    return loaded(members, ({ Servers }) => peers(Servers));
  }
}
customElements.define("servers-page", ServersPage);

/**
 * @param {{ ID: string, Node: string, Address: string, Voter: boolean, Unreachable?: boolean, Condition?: Condition }[]} all
 */
function peers(all) {
  const rows = all.toSorted((a, b) => Number(!a.Unreachable) - Number(!b.Unreachable) || a.Node.localeCompare(b.Node));
  const voters = rows.filter((row) => row.Voter);
  const reachable = `${voters.filter((row) => !row.Unreachable).length} of ${voters.length}`;
  const list = table(rows, (row) => row.ID, [
    {
      title: "Status",
      style: "narrow",
      cell: (row) => (row.Unreachable ? badge("critical", "unreachable") : badge("passing", "reachable")),
    },
    { title: "Server", cell: (row) => html`${row.Node} ${tags([row.Voter ? "voter" : "non-voter"])}` },
    { title: "Address", cell: (row) => html`<code>${row.Address}</code>` },
  ]);
  return html`${rows.map((row) => degradedNotice(row.Node, row.Condition))}
    <div class="grid">
      ${figure("Leader", "None", badge("critical", "No writes"))}
      ${figure("Reachable voters", reachable, `an election needs ${Math.floor(voters.length / 2) + 1}`)}
    </div>
    ${list}`;
}

/**
 * @param {string} name
 * @param {Condition} [condition]
 */
function degradedNotice(name, condition) {
  if (!condition) return nothing;
  return problem(`${name} is degraded: ${condition.Cause} (${condition.Detail}). Next step: ${condition.Advice}.`);
}

/** @param {{ alive: number, total: number }} datacenter */
function reachability({ alive, total }) {
  if (alive === 0) return badge("critical", "unreachable");
  return alive < total ? badge("warning", "degraded") : badge("passing", "reachable");
}

/**
 * @param {{ Servers: Record<string, Server>, Leader: string, FailureTolerance: number }} state
 * @param {Agent[]} agents only those whose nodes the token may read
 * @param {Upgrade | null | undefined} upgrade missing if it could not be read
 */
function servers({ Servers, Leader, FailureTolerance }, agents, upgrade) {
  const rows = Object.values(Servers).sort(
    (a, b) => Number(a.Healthy) - Number(b.Healthy) || a.Name.localeCompare(b.Name),
  );
  /** @param {Server} row */
  const agentOf = (row) => agents.find(({ Name }) => Name === row.Name);
  const leader = rows.find((row) => row.ID === Leader);
  const known = rows.flatMap((row) => agentOf(row) ?? []);
  const isMixed = new Set(known.map(releaseText)).size > 1;
  const releases = isMixed ? badge("warning", "Mixed releases") : known[0] && html`release ${release(known[0])}`;
  const healthy = `${rows.filter((row) => row.Healthy).length} of ${rows.length}`;
  const tolerance = FailureTolerance > 0 ? "can fail without an outage" : badge("warning", "No redundancy");
  return html`
    ${rows.map((row) => degradedNotice(row.Name, row.Condition))}
    <div class="grid">
      ${figure("Leader", leader?.Name ?? "None", leader && `at log index ${number(leader.LastIndex)}`)}
      ${figure("Healthy servers", healthy, releases)}
      ${figure("Failure tolerance", count(FailureTolerance, "server"), tolerance)}
      ${upgrade ? figure("State version", upgrade.StateVersion, upgradeProgress(upgrade)) : nothing}
    </div>
    ${table(rows, (row) => row.ID, columns(leader?.LastIndex ?? 0, agentOf))}
  `;
}

/** @param {Upgrade} upgrade */
function upgradeProgress({ LatestVersion, Finalized, CanFinalize }) {
  if (Finalized) return "the latest that the servers support";
  return CanFinalize ? badge("warning", "Upgrade not finalized") : `not all servers support ${LatestVersion} yet`;
}

/**
 * @param {number} leaderIndex
 * @param {(row: Server) => Agent | undefined} agentOf
 * @returns {import("../components/lists.js").Column<Server>[]}
 */
function columns(leaderIndex, agentOf) {
  return [
    {
      title: "Status",
      style: "narrow",
      cell(row) {
        if (agentOf(row)?.Status === FAILED) return badge("critical", "unreachable");
        return row.Healthy ? badge("passing", "healthy") : badge("critical", row.Condition?.State ?? "unhealthy");
      },
    },
    { title: "Server", cell: (row) => html`<a href=${link("nodes", row.Name)}>${row.Name}</a> ${tags([row.Status])}` },
    { title: "Address", cell: (row) => html`<code>${row.Address}</code>` },
    {
      title: "Release",
      cell(row) {
        const agent = agentOf(row);
        return agent ? release(agent) : "–";
      },
    },
    { title: "Entries behind", style: "numeric", cell: (row) => number(Math.max(0, leaderIndex - row.LastIndex)) },
    { title: "Last contact", style: "numeric", cell: (row) => row.LastContact.replace(/(\.\d)\d+/, "$1") },
    { title: "Status for", style: "numeric", cell: (row) => elapsed(row.StableSince) },
  ];
}
