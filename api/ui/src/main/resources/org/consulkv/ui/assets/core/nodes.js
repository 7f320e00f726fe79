// Keeps the name of the virtual node off the pages. People never chose it, so an instance or session on that node is
// said to have no agent, and the node is not listed or counted as a machine. Requests, routes and ACL rules keep the name.

export const VIRTUAL_NODE = "_agentless";

const NO_AGENT = "no agent";

/** The title of the page of the virtual node. */
export const WITHOUT_AGENT = "Without an agent";

/**
 * An ordinary node may have had the name before it was reserved. That one has an address.
 * @param {string} name
 */
export const isVirtual = (name, address = "") => name.toLowerCase() === VIRTUAL_NODE && address === "";

/**
 * The text for the node of an instance, check or session.
 * @param {string} name
 * @param {string} [address]
 */
export const nodeLabel = (name, address) => (isVirtual(name, address) ? NO_AGENT : name);

/**
 * The name of the node that somebody means by a label.
 * @param {string} label
 */
export const nodeNamed = (label) => (label.toLowerCase() === NO_AGENT ? VIRTUAL_NODE : label);

/**
 * The words after an instance that say where it is.
 * @param {string} name of its node
 */
export const onNode = (name) => (isVirtual(name) ? `with ${NO_AGENT}` : `on ${name}`);
