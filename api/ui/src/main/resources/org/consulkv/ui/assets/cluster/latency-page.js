import { html, nothing, svg } from "lit";
import { filterField, pagedTable } from "../components/lists.js";
import { empty, heading, loaded } from "../components/widgets.js";
import { count, matches, rounded } from "../core/format.js";
import { link, param, setParam } from "../core/router.js";
import { View } from "../core/view.js";
import { ANY_SERVER, READ_NODES } from "../health/health.js";
import { project, roundTripMillis } from "./coordinates.js";

/** @typedef {{ Node: string, Coord: import("./coordinates.js").Coordinate }} Located */

/** In the units of the map, whose centre is at 0. */
const MAP_RADIUS = 200;
const SCALE_LENGTH = 80;
const MAX_LABELS = 40;

/** A map of the nodes by their network coordinates, and the round-trip times from one of them. */
export default class LatencyPage extends View {
  render() {
    const nodes = this.watch({ path: "coordinate/nodes", params: ANY_SERVER });
    const below = "Round-trip times, estimated from gossip. Nodes that are close on the map are close in the network.";
    return html`${heading("Latency", { below })} ${loaded(nodes, latencies)}`;
  }
}
customElements.define("latency-page", LatencyPage);

/** @param {Located[]} nodes */
function latencies(nodes) {
  if (nodes.length === 0) return empty("No node has reported its coordinates yet", READ_NODES);
  const origin = nodes.find(({ Node }) => Node === param("from")) ?? nodes[0];
  const rows = nodes
    .filter((node) => node !== origin && matches(param("search"), [node.Node]))
    .map(({ Node, Coord }) => ({ Node, millis: roundTripMillis(origin.Coord, Coord) }))
    .sort((a, b) => a.millis - b.millis);
  const list = pagedTable(rows, (row) => row.Node, [
    {
      title: "Node",
      cell: ({ Node }) => html`<a href="${link("latency")}?from=${encodeURIComponent(Node)}">${Node}</a>`,
    },
    { title: `From ${origin.Node}`, style: "numeric", cell: (row) => `${rounded(row.millis)} ms` },
  ]);
  return html`<div class="grid two top">
    <div class="card">${map(nodes, origin)}</div>
    <div class="stack">
      <div class="row">${filterField("Search nodes")}</div>
      ${rows.length > 0 ? list : empty("No other nodes")}
    </div>
  </div>`;
}

/**
 * @param {Located[]} nodes
 * @param {Located} origin
 */
function map(nodes, origin) {
  const projected = project(nodes.map((node) => node.Coord.Vec));
  const scale = MAP_RADIUS / projected.reduce((most, { x }) => Math.max(most, Math.abs(x)), 1e-5);
  const points = projected.map(({ x, y }, at) => ({ x: x * scale, y: y * scale, name: nodes[at].Node }));
  const from = points[nodes.indexOf(origin)];
  const labelled = [from];
  for (const point of points) {
    const overlaps = labelled.some(({ x, y }) => Math.abs(x - point.x) < 60 && Math.abs(y - point.y) < 16);
    if (!overlaps && labelled.length < MAX_LABELS) labelled.push(point);
  }
  const circles = points.map(
    ({ x, y, name }) => svg`
      <circle cx=${x} cy=${y} r="6" class=${name === from.name ? "origin" : nothing}
        @click=${() => setParam("from", name)}><title>${name}</title></circle>`,
  );
  return html`<svg
    class="map"
    viewBox="-250 -240 500 480"
    role="img"
    aria-label="Map of ${count(nodes.length, "node")}"
  >
    ${labelled.map(({ x, y }) => svg`<line x1=${from.x} y1=${from.y} x2=${x} y2=${y} />`)} ${circles}
    ${labelled.map(({ x, y, name }) => svg`<text x=${x} y=${y - 11}>${name}</text>`)}
    <path d="M-240 228v5h${SCALE_LENGTH}v-5" />
    <text x="-200" y="225">${rounded((1000 * SCALE_LENGTH) / scale)} ms</text>
  </svg>`;
}
