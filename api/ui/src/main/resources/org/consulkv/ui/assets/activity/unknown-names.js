// The log selects by whole names. For any other text it has no rows, which would look like a quiet service or node.
import { html, nothing } from "lit";
import { loaded } from "../components/widgets.js";
import { matches, number } from "../core/format.js";
import { nodeLabel } from "../core/nodes.js";
import { agent } from "../core/state.js";
import "./hidden-name.js";

const OFFERED_NAMES = 20;

/**
 * Says that neither the catalog nor the log has a chosen name, and offers those that contain it. Returns undefined if
 * the names are known.
 * @param {{ service?: string, node?: string }} chosen
 * @param {import("../health/summary-types.js").Summary} summary with all nodes, if a node is chosen
 * @param {import("./log.js").Log} log
 * @param {(params: Record<string, string>) => string} linkWith
 * @param {() => import("../core/live.js").Live<import("./log.js").Log>} watchRemovals
 */
export function unknownName({ service, node }, { Services, Nodes, NodeCount }, { Rows }, linkWith, watchRemovals) {
  /** @type {(kind: string, text: string, registered: string[], field: "ServiceName" | "Node") => unknown} */
  const examine = (kind, text, registered, field) => {
    /** @param {string} name */
    const isChosen = (name) => name.toLowerCase() === text.toLowerCase();
    if (registered.some(isChosen) || Rows.some((row) => isChosen(row[field]))) return undefined;
    const removals = watchRemovals();
    if (!removals.data) return loaded(removals, () => nothing);
    const known = [...new Set([...registered, ...removals.data.Rows.map((row) => row[field])])];
    if (known.some(isChosen)) return undefined;
    const similar = known
      .map((name) => nodeLabel(name))
      .filter((name) => matches(text, [name]))
      .sort();
    const more = similar.length - OFFERED_NAMES;
    const offers =
      similar.length === 0
        ? undefined
        : html`<div class="tags">
            ${similar.slice(0, OFFERED_NAMES).map((name) => html`<a class="tag" href=${linkWith({ [kind]: name })}>${name}</a>`)}
            ${more > 0 ? html`<span class="muted">and ${number(more)} more</span>` : nothing}
          </div>`;
    const unknown = html`<div class="card empty" role="status">
      <strong>No ${kind} is named “${text}”</strong>
      <p>
        ${similar.length > 0 ? "Choose one of these:" : "Check the name."}
        ${agent.aclEnabled && similar.length === 0 ? "You see only what your token may read." : nothing}
      </p>
      ${offers}
    </div>`;
    return html`<hidden-name .kind=${kind} .name=${text} .offers=${offers} .otherwise=${unknown}></hidden-name>`;
  };
  const services = () => Services.flatMap(({ Name, Sidecars = [] }) => [Name, ...Sidecars]);
  const ofService = service && examine("service", service, services(), "ServiceName");
  if (ofService || !node || Nodes.length < NodeCount) return ofService;
  const nodes = Nodes.map(({ Name }) => Name);
  return examine("node", node, nodes, "Node");
}
