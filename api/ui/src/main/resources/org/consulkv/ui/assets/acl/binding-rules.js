import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { pagedTable } from "../components/lists.js";
import { empty, loaded } from "../components/widgets.js";
import { write } from "../core/api.js";
import { ACL_READ, ACL_WRITE } from "./kinds.js";

/** @typedef {{ ID: string, Selector?: string, BindType: string, BindName: string }} BindingRule */

/**
 * Lists, adds and removes the rules that decide what a login grants.
 * @param {import("../core/view.js").View} view
 * @param {string} method
 */
export function bindingRules(view, method) {
  const rules = view.watch({ path: "acl/binding-rules", params: { authmethod: method }, needs: ACL_READ });
  const writable = view.mayWrite("acl");
  /** @type {import("../components/lists.js").Column<BindingRule>[]} */
  const columns = [
    { title: "If", cell: ({ Selector }) => (Selector ? html`<code>${Selector}</code>` : "always") },
    { title: "Grants", cell: (row) => `${row.BindType}: ${row.BindName}` },
  ];
  if (writable) {
    columns.push({
      title: "Action",
      style: "narrow",
      cell: (row) => html`<button @click=${() => openRemove(row)}>Remove</button>`,
    });
  }
  const none = empty("No one can log in until a binding rule matches");
  return html`
    <div class="row">
      <h2 class="grow">Binding rules</h2>
      ${writable ? html`<button @click=${() => openAdd(method)}>Add binding rule</button>` : nothing}
    </div>
    ${loaded(rules, (rows) => (rows.length > 0 ? pagedTable(rows, (row) => row.ID, columns) : none))}
  `;
}

/** @param {string} AuthMethod */
function openAdd(AuthMethod) {
  openDialog({
    title: "Add binding rule",
    action: "Add",
    content: () => html`
      <label>Selector <input name="Selector" placeholder="Leave empty to match every login" /></label>
      <label>
        Grants a
        <select name="BindType">
          ${["role", "policy", "service", "node"].map((type) => html`<option>${type}</option>`)}
        </select>
      </label>
      <label>With the name <input name="BindName" required /></label>
    `,
    async submit(form) {
      const body = JSON.stringify({ AuthMethod, ...Object.fromEntries(form) });
      await write({ path: "acl/binding-rule", body, needs: ACL_WRITE });
    },
  });
}

/** @param {BindingRule} rule */
function openRemove({ ID, BindType, BindName }) {
  openDialog({
    title: "Remove binding rule",
    action: "Remove",
    destructive: true,
    content: () => html`<p>New logins no longer get the ${BindType} ${BindName} from this rule.</p>`,
    async submit() {
      await write({ path: `acl/binding-rule/${ID}`, method: "DELETE", needs: ACL_WRITE });
    },
  });
}
