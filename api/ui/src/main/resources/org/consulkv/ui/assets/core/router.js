// Routes have the form #/datacenter/section/path?parameters, like the paths of Consul's interface.
import { agent, notify } from "./state.js";

export let route = parse();

/** Views with unsaved changes. @type {Set<object>} */
export const unsaved = new Set();

function parse() {
  const [id, ...query] = location.hash.slice(2).split("?");
  const [datacenter, section, ...path] = id.split("/").map(decode);
  return {
    id,
    datacenter: datacenter || agent.datacenter,
    section: section || "overview",
    path: path.join("/"),
    params: new URLSearchParams(query.join("?")),
  };
}

/** @param {string} segment */
function decode(segment) {
  try {
    return decodeURIComponent(segment);
  } catch {
    return segment; // typed by hand, with a percent sign that is no escape
  }
}

/** @param {string} path */
export const encodePath = (path) => path.split("/").map(encodeURIComponent).join("/");

/** @param {string} section */
export function link(section, path = "", datacenter = route.datacenter) {
  return `#/${encodePath(datacenter)}/${section}${path && "/"}${encodePath(path)}`;
}

/**
 * Goes to a route after the user has saved or deleted what the page shows.
 * @param {string} target
 */
export function leaveTo(target) {
  unsaved.clear();
  location.hash = target;
}

/** @param {string} name */
export const param = (name) => route.params.get(name) ?? "";

/**
 * Keeps a filter in the address, so that it can be shared. Lists return to their first page.
 * @param {string} name
 * @param {string} value empty to remove it
 */
export function setParam(name, value) {
  route.params.delete("page");
  route.params.delete(name);
  if (value) route.params.set(name, value);
  const query = route.params.toString();
  history.replaceState(null, "", `#/${route.id}${query && "?"}${query}`);
  notify();
}

addEventListener("hashchange", (event) => {
  if (unsaved.size > 0 && parse().id !== route.id && !confirm("Discard your unsaved changes?")) {
    history.replaceState(null, "", event.oldURL);
    return;
  }
  route = parse();
  notify();
});

addEventListener("beforeunload", (event) => {
  if (unsaved.size > 0) event.preventDefault();
});
