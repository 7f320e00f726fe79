// Reads intentions, finds the one that decides about a call, and shows it.
import { html } from "lit";
import { badge } from "../components/widgets.js";
import { matches } from "../core/format.js";

/** @import { View } from "../core/view.js" */

/**
 * @typedef {object} Intention
 * @property {string} SourceName
 * @property {string} DestinationName
 * @property {"allow" | "deny"} [Action] absent if it has rules for HTTP requests
 * @property {unknown[]} [Permissions] its rules for HTTP requests
 * @property {string} [Description]
 * @property {string} [ID]
 * @property {Record<string, string>} [Meta]
 * @property {number} Precedence
 */

export const ANY = "*";
const SUGGESTIONS = 100;

/**
 * The ACL rule for the intentions of a destination.
 * @param {string} name
 * @param {"read" | "write"} access
 */
export const intentionRule = (name, access) =>
  `${name === ANY ? 'service_prefix ""' : `service ${JSON.stringify(name)}`} { policy = "read" intentions = "${access}" }`;

/**
 * @param {string} one
 * @param {string} other
 */
export const sameName = (one, other) => one.toLowerCase() === other.toLowerCase();

/**
 * @param {string} end of an intention
 * @param {string} service
 */
export const covers = (end, service) => end === ANY || sameName(end, service);

/** Rules for HTTP requests deny a connection. @param {Intention} intention */
export const allows = (intention) => intention.Action === "allow";

/** @param {Pick<Intention, "SourceName" | "DestinationName">} intention */
export const titleOf = ({ SourceName, DestinationName }) => `${SourceName} → ${DestinationName}`;

/** @param {boolean} isAllowed */
export const verdict = (isAllowed) => (isAllowed ? badge("passing", "Allowed") : badge("critical", "Denied"));

/**
 * The query for the intentions that apply to calls to a service, the highest precedence first.
 * @param {string} name
 */
export const applyingTo = (name) => ({
  path: "connect/intentions/match",
  params: { by: "destination", name },
  needs: intentionRule(name, "read"),
  parse: (/** @type {string} */ text) => Object.values(JSON.parse(text))[0] ?? [],
});

/**
 * Returns the intention that decides about a call; undefined if the default policy does.
 * @param {Intention[]} intentions the highest precedence first
 * @param {string} source
 * @param {string} destination
 */
export const deciding = (intentions, source, destination) =>
  intentions.find(
    ({ SourceName, DestinationName }) => covers(SourceName, source) && covers(DestinationName, destination),
  );

/**
 * Whether the default policy allows calls; undefined if that is unknown. The API reveals it only by deciding a call.
 * @param {View} view
 * @param {string} destination one to which no intention with the source * applies
 * @returns {boolean | undefined}
 */
export function allowsByDefault(view, destination) {
  const params = { source: ANY, destination };
  return view.watch({ path: "connect/intentions/check", params, pollMillis: 30_000 }).data?.Allowed;
}

/**
 * Names of services for the field whose attribute `list` is the ID.
 * @param {View} view
 * @param {string} id
 * @param {string} typed
 */
export function suggestions(view, id, typed) {
  const services = view.watch({ path: "catalog/services", params: { stale: "" }, pollMillis: 60_000 }).data ?? {};
  const names = Object.keys(services).filter((name) => !name.endsWith("-sidecar-proxy") && matches(typed, [name]));
  return html`<datalist id=${id}>
    ${names.slice(0, SUGGESTIONS).map((name) => html`<option value=${name}></option>`)}
  </datalist>`;
}
