import { html, nothing, svg } from "lit";
import { icon } from "../components/icons.js";
import { empty, loaded } from "../components/widgets.js";
import { number } from "../core/format.js";
import { link } from "../core/router.js";
import { prefers } from "../core/state.js";
import { View } from "../core/view.js";
import { openCreate, openEdit } from "./dialogs.js";
import {
  ANY,
  allows,
  allowsByDefault,
  applyingTo,
  covers,
  deciding,
  sameName,
  titleOf,
  verdict,
} from "./intentions.js";

/** @import { Intention } from "./intentions.js" */

/**
 * The calls between the service in the middle and one other.
 * @typedef {object} Edge
 * @property {string} name of the other service; * for all that have no edge of their own
 * @property {string} SourceName
 * @property {string} DestinationName
 * @property {boolean} isUpstream whether a proxy or gateway is configured to make these calls
 * @property {Intention | undefined} intention the one that decides
 * @property {boolean} isOwn whether that intention names exactly these two ends
 * @property {boolean | undefined} isAllowed undefined if the default policy decides and is unknown
 */

/** Services on each side, before and after "Show more". */
const FEW = 8;
const MANY = 48;

/** The services that may call a service, and those that it may call. */
class ServiceGraph extends View {
  static properties = { service: {} };

  #limit = FEW;

  constructor() {
    super();
    this.service = "";
  }

  render() {
    if (/[/*]/.test(this.service)) return empty('Intentions cannot name a service with "/" or "*" in its name');
    // One stream serves both sides. It omits what the token may not read, whereas the second query is denied then.
    const intentions = this.watch({ path: "connect/intentions" });
    const permitted = this.watch({ ...applyingTo(this.service), pollMillis: 30_000 });
    // It reads the whole catalog, so it does not follow each change.
    const path = `internal/ui/service-topology/${encodeURIComponent(this.service)}`;
    const topology = this.watch({ path, params: { kind: "" }, pollMillis: 30_000 }).data;
    return loaded(permitted, () => loaded(intentions, (all) => this.#graph(all, topology)));
  }

  /**
   * @param {Intention[]} all
   * @param {Record<string, { Name: string }[] | null> | undefined} topology
   */
  #graph(all, topology) {
    const { service } = this;
    const inbound = all.filter((intention) => covers(intention.DestinationName, service));
    const outbound = all.filter((intention) => covers(intention.SourceName, service));
    const probe = [service, ANY].find((destination) => !deciding(inbound, ANY, destination));
    const byDefault = probe === undefined ? undefined : allowsByDefault(this, probe);
    const callers = edges(service, "SourceName", inbound, topology?.Downstreams ?? [], byDefault);
    const callees = edges(service, "DestinationName", outbound, topology?.Upstreams ?? [], byDefault);
    const actions = html`<button @click=${() => openCreate("", service)}>Add a caller</button>
      <button @click=${() => openCreate(service, "")}>Add a destination</button>`;
    return html`<div class="card stack">
      <div class="graph">
        ${this.#side("callers", "Callers", callers)}
        <strong class="centre" title=${service}>${icon("services")}<span>${service}</span></strong>
        ${this.#side("callees", "Destinations", callees)}
      </div>
      <div class="row">
        <p class="grow muted">Arrows show what intentions permit, not traffic. Select a decision to change it.</p>
        ${prefers("read-only") ? nothing : actions}
      </div>
    </div>`;
  }

  /**
   * @param {"callers" | "callees"} side
   * @param {string} title
   * @param {Edge[]} all with the wildcard last
   */
  #side(side, title, all) {
    const hidden = all.length - 1 - this.#limit;
    const shown = hidden > 0 ? [...all.slice(0, this.#limit), ...all.slice(-1)] : all;
    const showMore = () => {
      this.#limit = MANY;
      this.requestUpdate();
    };
    const more =
      this.#limit === FEW
        ? html`<button class="small" @click=${showMore}>Show more (${number(hidden)})</button>`
        : html`<a href="${link("intentions")}?${new URLSearchParams({ search: this.service })}">
            ${number(hidden)} more
          </a>`;
    return html`
      <div class="row title ${side}">
        <h2 class="grow">${title}</h2>
        ${hidden > 0 ? more : nothing}
      </div>
      <div class="side ${side}">
        <ul aria-label=${title}>
          ${shown.map((edge) => node(edge, all.length === 1))}
        </ul>
        <div class="wires" aria-hidden="true">
          <svg viewBox="0 0 1 ${shown.length}" preserveAspectRatio="none">
            ${shown.map((edge, at) => wire(edge, at + 0.5, shown.length / 2))}
          </svg>
        </div>
      </div>
    `;
  }
}
customElements.define("service-graph", ServiceGraph);

/**
 * The edges on one side of a service: denied upstreams first, then other denied calls, and the wildcard last.
 * @param {string} service
 * @param {"SourceName" | "DestinationName"} end that of the other services
 * @param {Intention[]} intentions
 * @param {{ Name: string }[]} configured the other ends of upstreams
 * @param {boolean | undefined} byDefault
 */
function edges(service, end, intentions, configured, byDefault) {
  const upstreams = new Set(configured.map(({ Name }) => Name.toLowerCase()));
  const byName = Map.groupBy(intentions, (intention) => intention[end].toLowerCase());
  /** @type {(name: string) => Edge} */
  const edgeTo = (name) => {
    const ends = { SourceName: service, DestinationName: service, [end]: name };
    const candidates = [name.toLowerCase(), ANY].flatMap((key) => byName.get(key) ?? []);
    const [intention] = /** @type {(Intention | undefined)[]} */ (
      candidates.sort((a, b) => b.Precedence - a.Precedence)
    );
    return {
      ...ends,
      name,
      intention,
      isUpstream: upstreams.has(name.toLowerCase()),
      isOwn: intention !== undefined && sameName(titleOf(intention), titleOf(ends)),
      isAllowed: intention ? allows(intention) : byDefault,
    };
  };
  const rest = edgeTo(ANY);
  const names = [...intentions.map((intention) => intention[end]), ...configured.map(({ Name }) => Name)];
  /** @param {Edge} edge */
  const rank = (edge) => (edge.isAllowed ? 2 : edge.isUpstream ? 0 : 1);
  const named = [...new Map(names.map((name) => [name.toLowerCase(), name])).values()]
    .filter((name) => name !== ANY)
    .map(edgeTo)
    .filter(
      (edge) => edge.isOwn || edge.isUpstream || (edge.isAllowed !== rest.isAllowed && !sameName(edge.name, service)),
    )
    .sort((a, b) => rank(a) - rank(b) || a.name.localeCompare(b.name));
  return [...named, rest];
}

/**
 * @param {Edge} edge
 * @param {boolean} isAlone
 */
function node(edge, isAlone) {
  const { name, intention, isOwn, isAllowed, isUpstream, SourceName, DestinationName } = edge;
  const inherited = intention ? `by ${titleOf(intention)}` : "by default";
  const notes = [isUpstream && "via proxy", intention?.Permissions && "HTTP rules", !isOwn && inherited];
  const note = [...notes, isOwn && intention?.Description].filter(Boolean).join(" · ");
  const onClick = () =>
    intention && isOwn ? openEdit(intention) : openCreate(SourceName, DestinationName, isAllowed ? "deny" : "allow");
  const word = isAllowed === undefined ? "Default" : isAllowed ? "Allowed" : "Denied";
  const label =
    name === ANY
      ? html`<span>${isAlone ? "All services" : "All others"}</span>`
      : html`<a href="${link("services", name)}?tab=connections" title=${name}>${name}</a>`;
  return html`<li class="${toneOf(edge)} ${name === ANY ? "rest" : ""}">
    <div>${label}${note ? html`<small class="muted" title=${note}>${note}</small>` : nothing}</div>
    <button aria-label="${word}: ${titleOf(edge)}" @click=${onClick}>
      ${isAllowed === undefined ? html`<span class="tag">${word}</span>` : verdict(isAllowed)}
    </button>
  </li>`;
}

/** @param {Edge} edge */
const toneOf = ({ isAllowed }) => (isAllowed === undefined ? "" : isAllowed ? "passing" : "critical");

/**
 * A curve from a row to the middle. The style sheet mirrors it for the right side.
 * @param {Edge} edge
 * @param {number} row
 * @param {number} middle
 */
const wire = (edge, row, middle) => svg`<path class=${toneOf(edge)} d="M0 ${row}C.5 ${row} .4 ${middle} 1 ${middle}"/>`;
