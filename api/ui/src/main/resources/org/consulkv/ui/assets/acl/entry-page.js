import { html, nothing } from "lit";
import { openDialog, toast } from "../components/dialog.js";
import { pagedTable } from "../components/lists.js";
import { empty, heading, loaded, problem, readOnlyNote } from "../components/widgets.js";
import { write } from "../core/api.js";
import { Debounced } from "../core/debounced.js";
import { encodePath, leaveTo, link, route } from "../core/router.js";
import { View } from "../core/view.js";
import { diff } from "../kv/diff.js";
import { bindingRules } from "./binding-rules.js";
import { FORMS } from "./forms.js";
import { ACL_READ, ACL_WRITE, KINDS, NEW, nameOf } from "./kinds.js";
import { checkRules, policyEffect, tokenDetails, tokenEffect } from "./rules.js";

/** @import { Entry } from "./kinds.js" */

/** Creates or edits a token, policy, role or auth method. Fields that the user has not changed stay live. */
export default class AclEntryPage extends View {
  #section = route.section;
  #kind = KINDS[route.section];
  #isNew = this.path === NEW;
  #apiPath = this.#isNew ? this.#kind.path : `${this.#kind.path}/${encodePath(this.path)}`;
  #ruleCheck = new Debounced(checkRules);

  /** The changed fields, and the entry before the first change. @type {{ edits: Entry, base: Entry } | undefined} */
  #draft;
  /** @type {import("../core/live.js").Live<Entry> | undefined} */
  #live;

  isDirty() {
    return this.#draft !== undefined;
  }

  render() {
    const { title, noun } = this.#kind;
    const above = html`<a href=${link(this.#section)}>${title}</a>`;
    if (this.#isNew) return [heading(`New ${noun}`, { above }), this.#editor({})];
    this.#live = this.watch({ path: this.#apiPath, needs: ACL_READ });
    const stored = this.#live.data;
    const actions =
      stored && this.mayWrite("acl") ? html`<button @click=${() => this.#delete(stored)}>Delete</button>` : nothing;
    return [
      heading(stored ? nameOf(stored) : this.path, { above, actions }),
      loaded(this.#live, (entry) => this.#editor(entry)),
    ];
  }

  /** @param {Entry} stored */
  #editor(stored) {
    const entry = { ...stored, ...this.#draft?.edits };
    const writable = this.mayWrite("acl");
    /** @param {Entry} edits */
    const edit = (edits) => {
      this.#draft = { base: this.#draft?.base ?? stored, edits: { ...this.#draft?.edits, ...edits } };
      this.requestUpdate();
    };
    /** @param {SubmitEvent} event */
    const onSubmit = (event) => {
      event.preventDefault();
      void this.act(() => this.#save(entry));
    };
    const save = html`<button class="primary" ?disabled=${!this.#isNew && !this.isDirty()}>Save</button>`;
    return html`
      ${this.#conflict(stored)}
      <div class="grid two top">
        <form class="card stack" @submit=${onSubmit}>
          <fieldset class="stack" ?disabled=${!writable}>
            ${FORMS[this.#section]({ entry, edit, isNew: this.#isNew, view: this })}
          </fieldset>
          ${problem(this.failure)}
          <div>${writable === false ? readOnlyNote(ACL_WRITE) : save}</div>
        </form>
        <div class="stack">${this.#explanation(entry)}</div>
      </div>
    `;
  }

  /**
   * The API has no compare-and-set for these entries, so the page can only warn.
   * @param {Entry} stored
   */
  #conflict(stored) {
    if (!this.#draft || this.busy || describe(this.#draft.base) === describe(stored)) return nothing;
    return html`<div class="notice warning" role="alert">
      <strong>Somebody else changed this ${this.#kind.noun} while you were editing</strong>
      <p>Saving overwrites the fields that you have changed. These are their changes:</p>
      ${diff(describe(this.#draft.base), describe(stored))}
    </div>`;
  }

  /** @param {Entry} entry */
  #explanation(entry) {
    if (this.#section === "policies") {
      return [policyEffect(this.#ruleCheck.of(entry.Rules ?? "")), problem(this.#ruleCheck.error)];
    }
    if (this.#isNew) return nothing;
    if (this.#section === "tokens") return [tokenDetails(entry), tokenEffect(this, this.path)];
    return this.#section === "auth-methods" ? bindingRules(this, this.path) : this.#tokensOfRole();
  }

  #tokensOfRole() {
    const tokens = this.watch({ path: "acl/tokens", params: { role: this.path }, needs: ACL_READ });
    /** @param {Entry} token */
    const cell = (token) => html`<a href=${link("tokens", token.AccessorID)}>${nameOf(token)}</a>`;
    const columns = [{ title: "Tokens with this role", cell }];
    return loaded(tokens, (rows) =>
      rows.length > 0 ? pagedTable(rows, (row) => row.AccessorID ?? "", columns) : empty("No token has this role"),
    );
  }

  /** @param {Entry} entry */
  async #save(entry) {
    const draft = this.#draft;
    const Config = typeof entry.Config === "string" ? JSON.parse(entry.Config) : entry.Config;
    const saved = await write({ path: this.#apiPath, body: JSON.stringify({ ...entry, Config }), needs: ACL_WRITE });
    await this.#live?.refresh();
    const hasTypedOn = this.#draft !== draft && !this.#isNew;
    this.#draft = hasTypedOn ? { edits: { ...this.#draft?.edits }, base: saved } : undefined;
    toast("Saved");
    if (this.#isNew) leaveTo(link(this.#section, saved[this.#kind.id]));
  }

  /** @param {Entry} entry */
  #delete(entry) {
    openDialog({
      title: `Delete the ${this.#kind.noun} ${nameOf(entry)}`,
      action: "Delete",
      destructive: true,
      content: () => html`<p>Everybody who depends on it loses that access at once. This cannot be undone.</p>`,
      submit: async () => {
        await write({ path: this.#apiPath, method: "DELETE", needs: ACL_WRITE });
        this.#draft = undefined;
        leaveTo(link(this.#section));
        return `Deleted ${nameOf(entry)}`;
      },
    });
  }
}
customElements.define("acl-entry-page", AclEntryPage);

/**
 * An entry as lines that can be compared.
 * @param {Entry} entry
 */
function describe({ Rules = "", ...fields }) {
  return `${Rules}\n${JSON.stringify({ ...fields, Hash: undefined, ModifyIndex: undefined }, null, 2)}`;
}
