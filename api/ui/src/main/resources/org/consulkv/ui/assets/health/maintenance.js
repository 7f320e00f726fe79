// Shows and switches the maintenance mode of a node or an instance.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { icon } from "../components/icons.js";
import { rule, write } from "../core/api.js";
import { onNode } from "../core/nodes.js";
import { failingFor, notes } from "./checks.js";

/** @import { DetailedCheck, Service } from "./types.js" */

/**
 * @typedef {object} Subject
 * @property {string} node
 * @property {Service} [service] missing for the whole node
 * @property {boolean} isOn
 * @property {unknown} [warning] shown before the mode starts
 */

/**
 * @param {DetailedCheck} check the one that keeps the mode on
 * @param {unknown} subject the words for its node or instance
 */
export const maintenanceNotice = (check, subject) =>
  html`<section class="notice maintenance" aria-label="Maintenance">
    <p>
      <span class="mark">${icon("maintenance")}</span> <strong>${subject} is in maintenance</strong>
      <span class="muted">· for ${failingFor(check)}</span>
    </p>
    ${notes(check)}
  </section>`;

/**
 * @param {import("../core/view.js").View} view
 * @param {Subject} subject
 */
export function maintenanceButton(view, subject) {
  if (!view.mayWrite(...resourceOf(subject))) return nothing;
  return subject.isOn
    ? html`<button class="primary" @click=${() => openEnd(subject)}>End maintenance</button>`
    : html`<button @click=${() => openStart(subject)}>${icon("maintenance")} Start maintenance</button>`;
}

/**
 * @param {Subject} subject
 * @returns {[string, string]}
 */
const resourceOf = ({ node, service }) => (service ? ["service", service.Service] : ["node", node]);

/** @param {Subject} subject */
const nameOf = ({ node, service }) => (service ? `${service.ID} ${onNode(node)}` : node);

/** @param {Subject} subject */
function openStart(subject) {
  const left = subject.service ? "this instance" : "this node and all its instances";
  openDialog({
    title: `Start maintenance of ${nameOf(subject)}`,
    content: () =>
      html`<p>DNS and queries for healthy instances leave out ${left} until you end the maintenance.</p>
        ${subject.warning ? html`<p class="notice warning">${subject.warning}</p>` : nothing}
        <label>Reason <input name="reason" autocomplete="off" maxlength="256" /></label>`,
    action: "Start maintenance",
    destructive: Boolean(subject.warning),
    async submit(form) {
      await change(subject, { enable: "true", reason: String(form.get("reason")) || undefined });
      return `Started the maintenance of ${nameOf(subject)}`;
    },
  });
}

/** @param {Subject} subject */
function openEnd(subject) {
  const returning = subject.service ? "The instance gets" : "Its instances get";
  openDialog({
    title: `End maintenance of ${nameOf(subject)}`,
    content: () => html`<p>${returning} traffic again, unless another check is critical.</p>`,
    action: "End maintenance",
    async submit() {
      await change(subject, { enable: "false" });
      return `Ended the maintenance of ${nameOf(subject)}`;
    },
  });
}

/**
 * @param {Subject} subject
 * @param {{ enable: string, reason?: string }} params
 */
const change = (subject, params) =>
  write({
    path: `catalog/maintenance/${encodeURIComponent(subject.node)}`,
    params: { ...params, service: subject.service?.ID },
    needs: rule(...resourceOf(subject), "write"),
  });
