// Instances that are registered with the cluster instead of an agent, and the virtual node that holds them.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { rule, write } from "../core/api.js";
import { VIRTUAL_NODE, nodeLabel } from "../core/nodes.js";
import { leaveTo, link } from "../core/router.js";

/** @import { Service } from "./types.js" */

/**
 * A link to a node, or to the list of all that has no agent.
 * @param {string} name
 * @param {string} [address]
 */
export const nodeLink = (name, address) => html`<a href=${link("nodes", name)}>${nodeLabel(name, address)}</a>`;

/** @param {unknown} text */
export const agentlessNotice = (text) => html`<section class="notice" aria-label="Agentless"><p>${text}</p></section>`;

/**
 * Only for agentless instances: an agent would register its own instance again.
 * @param {import("../core/view.js").View} view
 * @param {Service} service
 * @param {unknown} [warning]
 */
export function deregisterButton(view, service, warning) {
  if (!view.mayWrite("service", service.Service)) return nothing;
  return html`<button @click=${() => openDeregister(service, warning)}>Deregister</button>`;
}

/**
 * @param {Service} service
 * @param {unknown} warning
 */
function openDeregister({ ID, Service }, warning) {
  openDialog({
    title: `Deregister ${ID}`,
    action: "Deregister instance",
    destructive: true,
    content: () => html`
      <p><strong>The instance and its checks are removed, and sessions that depend on them end.</strong></p>
      <p>This does not stop the program. If it still runs, it may register again: use maintenance to keep it out.</p>
      ${warning ? html`<p class="notice warning">${warning}</p>` : nothing}
    `,
    async submit() {
      const body = JSON.stringify({ Node: VIRTUAL_NODE, ServiceID: ID });
      await write({ path: "catalog/deregister", body, needs: rule("service", Service, "write") });
      leaveTo(link("services", Service));
      return `Deregistered ${ID}`;
    },
  });
}
