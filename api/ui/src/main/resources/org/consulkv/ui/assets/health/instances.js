// Instances together with their sidecars, as the pages of a service and of a node show them.
import { html, nothing } from "lit";
import { badge, tags } from "../components/widgets.js";
import { nodeLabel } from "../core/nodes.js";
import { isMaintenance } from "./checks.js";
import { addressOf, statusOf, worstOf } from "./health.js";
import { instanceLink } from "./links.js";

/** @import { DetailedCheck, Instance, InstanceRow, Service } from "./types.js" */

const STATES = ["critical", "warning", "maintenance", "passing"];

/** @param {DetailedCheck[]} checks */
const stateOf = (checks) => (checks.some(isMaintenance) ? "maintenance" : worstOf(checks));

/** @param {InstanceRow} row */
const rankOf = (row) => STATES.indexOf(row.State);

/** @param {Service} service */
export const isSidecar = ({ Kind }) => Kind === "connect-proxy";

/** The catalog ignores the case of names. @param {(string | undefined)[]} names */
const keyOf = (...names) => JSON.stringify(names).toLowerCase();

/**
 * Moves each sidecar into the row of its instance, for which its checks count. One without an instance keeps its row.
 * @param {Instance[]} instances
 * @returns {InstanceRow[]} the worst first
 */
export function withSidecars(instances) {
  /** @type {InstanceRow[]} */
  const rows = instances.map((instance) => ({ ...instance, Sidecars: [], State: "passing" }));
  const owners = Map.groupBy(
    rows.filter((row) => !isSidecar(row.Service)),
    (row) => keyOf(row.Node.Node, row.Service.Service),
  );
  const remaining = [];
  for (const row of rows) {
    const { DestinationServiceName: name, DestinationServiceID: id } = row.Service.Proxy ?? {};
    const candidates = isSidecar(row.Service) ? owners.get(keyOf(row.Node.Node, name)) : [];
    const served = candidates?.filter((candidate) => !id || keyOf(candidate.Service.ID) === keyOf(id)) ?? [];
    for (const owner of served) {
      owner.Sidecars.push(row.Service);
      owner.Checks = [...owner.Checks, ...row.Checks.filter((check) => check.ServiceID)];
    }
    if (served.length === 0) remaining.push(row);
  }
  for (const row of remaining) {
    row.Checks = row.Checks.toSorted((a, b) => Number(!a.ServiceID) - Number(!b.ServiceID));
    row.State = stateOf(row.Checks);
  }
  return remaining.sort((a, b) => rankOf(a) - rankOf(b));
}

/** @param {InstanceRow[]} rows */
export function countsOf(rows) {
  const [Critical, Warning, Maintenance, Passing] = STATES.map(
    (state) => rows.filter((row) => row.State === state).length,
  );
  return { Critical, Warning, Maintenance, Passing };
}

/** @param {InstanceRow} row */
export const isAvailable = (row) => row.Checks.every((check) => statusOf(check) !== "critical");

/**
 * Returns a function that says where a check of an instance is, unless it is the instance's own.
 * @param {InstanceRow} row
 * @returns {(check: { ServiceID?: string }) => string}
 */
export const placeIn = (row) => (check) => {
  if (check.ServiceID === row.Service.ID) return "";
  return check.ServiceID ? "of the sidecar" : "of the node";
};

/** @param {InstanceRow} row */
export const searchTexts = ({ Node, Service }) => [
  Service.ID,
  Service.Service,
  Service.Address || Node.Address,
  nodeLabel(Node.Node, Node.Address),
  ...(Service.Tags ?? []),
  ...Object.entries(Service.Meta ?? {}).map((entry) => entry.join("=")),
];

/** @type {import("../components/lists.js").Column<InstanceRow>[]} */
export const INSTANCE_COLUMNS = [
  { title: "Status", style: "narrow", sortBy: rankOf, cell: (row) => badge(row.State) },
  {
    title: "Instance",
    sortBy: (row) => row.Service.ID,
    cell: ({ Node, Service, Sidecars }) =>
      html`<a href=${instanceLink(Service.Service, Node.Node, Service.ID)}>${Service.ID}</a> ${tags(Service.Tags)}
        ${Sidecars.length > 0 ? html`<span class="label">+&nbsp;sidecar</span>` : nothing}`,
  },
];

/** @type {import("../components/lists.js").Column<InstanceRow>} */
export const ADDRESS_COLUMN = {
  title: "Address",
  cell: ({ Node, Service }) => html`<code class="address muted">${addressOf(Service, Node.Address)}</code>`,
};
