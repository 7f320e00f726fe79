// Why a service or node is unhealthy, with each cause once.
import { html, nothing } from "lit";
import { elapsed } from "../components/widgets.js";
import { count, number } from "../core/format.js";
import { isVirtual } from "../core/nodes.js";
import { link } from "../core/router.js";
import { checkName, isMaintenance, kindOf, notes, output, statusMark } from "./checks.js";
import { statusOf } from "./health.js";
import { instanceLink } from "./links.js";

/** @import { Failure, NodeRow, ServiceRow } from "./summary-types.js" */

const CAUSES_IN_A_ROW = 3;

/** The checks with which gossip, and Consul's monitor of external nodes, report whether a node answers. */
const LIVENESS_CHECKS = ["serfHealth", "externalNodeHealth"];

/** @param {{ CheckID: string, Status: string }} check */
export const isUnreachable = (check) => LIVENESS_CHECKS.includes(check.CheckID) && statusOf(check) === "critical";

/**
 * The check that explains most about a node with failing checks of its own.
 * @param {NodeRow} node
 */
export const mainCause = ({ Own }) => Own.find(isMaintenance) ?? Own.find(isUnreachable) ?? Own[0];

/** @param {NodeRow} node */
function predicate(node) {
  const cause = mainCause(node);
  if (isMaintenance(cause)) return "is in maintenance";
  if (isUnreachable(cause)) return "is unreachable";
  return `${statusOf(cause) === "warning" ? "has a warning from" : "fails"} “${cause.Name || cause.CheckID}”`;
}

/** @param {NodeRow} node */
const nodeLink = ({ Name }) => html`<a href=${link("nodes", Name)}>${Name}</a>`;

/**
 * Such as "11 services are affected", with a link to them.
 * @param {NodeRow} node
 */
function affected({ Name, Affected: { length } }) {
  if (length === 0) return "no service is affected";
  const target = `${link("services")}?${new URLSearchParams({ node: Name })}`;
  return html`<a href=${target}>${count(length, "service")}</a> ${length === 1 ? "is" : "are"} affected`;
}

/** @param {NodeRow} node with failing checks of its own */
export const nodeSentence = (node) => html`Node ${nodeLink(node)} ${predicate(node)}; ${affected(node)}`;

/** @param {Failure} failure */
export const since = ({ Since }) => (Since ? html`for ${elapsed(Since)}` : "since an unknown time");

/**
 * Failures of the same check of a service, as one line with the output of the one that began first.
 * @param {Failure[]} failures
 * @param {(failures: Failure[]) => unknown} placeOf
 * @param {(failure: Failure) => boolean} showsOutput
 */
function cause(failures, placeOf, showsOutput) {
  const began = (/** @type {Failure} */ { Since }) => (Since ? Date.parse(Since) : 0);
  const first = failures.reduce((a, b) => (began(b) < began(a) ? b : a));
  return html`<li>
    ${statusMark(first)}
    <div>
      ${checkName(first)} <span class="muted">${placeOf(failures)} · ${since(first)}</span>
      ${showsOutput(first) ? [output(first), notes(first)] : nothing}
    </div>
  </li>`;
}

/**
 * @param {Failure[]} failures the worst first
 * @param {(failures: Failure[]) => unknown} placeOf
 * @param {(failure: Failure) => boolean} showsOutput
 */
function causes(failures, placeOf, showsOutput = () => true) {
  const ordered = failures.toSorted((a, b) => Number(isMaintenance(a)) - Number(isMaintenance(b)));
  const groups = [...Map.groupBy(ordered, (it) => JSON.stringify([it.ServiceName, it.Name, kindOf(it)])).values()];
  const more = groups.length - CAUSES_IN_A_ROW;
  return html`${groups.slice(0, CAUSES_IN_A_ROW).map((group) => cause(group, placeOf, showsOutput))}
  ${more > 0 ? html`<li class="muted">and ${number(more)} more</li>` : nothing}`;
}

/**
 * The failing checks of a service, and then its failing nodes in a few words.
 * @param {ServiceRow} service
 */
export function serviceCauses({ Name, Own, Nodes, Condition, Sidecars }) {
  if (Condition === "healthy") return nothing;
  /** @param {Failure[]} failures */
  const placeOf = (failures) => {
    const [{ ServiceName, Node, ServiceID = "" }] = failures;
    const instances = new Set(failures.map((it) => `${it.Node} ${it.ServiceID}`)).size;
    const where = html`<a href=${instanceLink(ServiceName, Node, ServiceID)}>${isVirtual(Node) ? ServiceID : Node}</a>`;
    const part = ServiceName !== Name && Sidecars?.includes(ServiceName) ? "of the sidecar " : "";
    return html`${part}on ${instances > 1 ? count(instances, "instance") : where}`;
  };
  const nodes = Map.groupBy(
    Nodes.filter((node) => node.Own.length > 0),
    (node) => kindOf(mainCause(node)),
  );
  /** @param {NodeRow[]} [same] */
  const mention = (same) =>
    same &&
    html`<li class="muted">
      ${statusMark(mainCause(same[0]))}
      <div>
        Node ${nodeLink(same[0])} ${predicate(same[0])}${same.length > 1 ? `, and ${number(same.length - 1)} more` : ""}
      </div>
    </li>`;
  return html`<ul class="checks causes">
    ${causes(Own, placeOf)} ${[nodes.get("critical"), nodes.get("warning"), nodes.get("maintenance")].map(mention)}
  </ul>`;
}

/**
 * The failing checks of a node, and then those of its services in a few words.
 * @param {NodeRow} node
 */
export function nodeCauses(node) {
  if (node.Failures.length === 0) return nothing;
  const failures = [...node.Own, ...node.Failures.filter((check) => check.ServiceID)];
  /** @param {Failure[]} failures */
  const placeOf = ([{ ServiceName: name, ServiceID }]) =>
    ServiceID ? html`of <a href=${instanceLink(name, node.Name, ServiceID)}>${name}</a>` : html`· ${affected(node)}`;
  return html`<ul class="checks causes">
    ${causes(failures, placeOf, (check) => !check.ServiceID)}
  </ul>`;
}
