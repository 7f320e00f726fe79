import { link } from "../core/router.js";

/**
 * The address of the page of a service's instance.
 * @param {string} service its name
 * @param {string} node
 * @param {string} instance its ID
 */
export const instanceLink = (service, node, instance) =>
  `${link("services", service)}?${new URLSearchParams({ node, instance })}`;
