// Saving a value: the dialog with its difference, and the write.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { problem, valueOf } from "../components/widgets.js";
import { rule, write } from "../core/api.js";
import { encodePath } from "../core/router.js";
import { transact } from "./bulk.js";
import { diff } from "./diff.js";
import { keepsHistory } from "./history.js";
import { encodeBase64 } from "./keys.js";

/** @import { Binding, CheckAdoption } from "./bindings.js" */
/** @typedef {{ key: string, value: string, flags?: string, ttl?: string, binding?: Binding, modifyIndex: number }} Write */

/**
 * @param {{ key: string, before: string | null, after: string, lineEnds?: string, language: string, error?: string }} change
 * @param {{ message?: string }} draft keeps the message for the next attempt
 * @param {CheckAdoption} adoption
 * @param {(message: string) => Promise<void>} save
 */
export function openSave({ key, before, after, lineEnds, language, error }, draft, adoption, save) {
  openDialog({
    title: error ? `Save invalid ${language}?` : `Save ${key}`,
    action: error ? "Save anyway" : "Save",
    destructive: Boolean(error),
    content(dialog) {
      const history = keepsHistory(dialog, key);
      const onInput = (/** @type {Event} */ event) => (draft.message = valueOf(event));
      const message = html`<label>
        Message
        <input
          name="message"
          placeholder="Optional: why, for the history"
          autocomplete="off"
          autofocus
          .value=${draft.message ?? ""}
          @input=${onInput}
        />
      </label>`;
      const off = html`<p class="muted">The history is off, so the previous value and a message are not kept.</p>`;
      return html`${problem(error)}
        <div class="saving">${diff(before, after, "Your changes")}</div>
        ${lineEnds ? html`<p class="muted">Line endings: ${lineEnds}</p>` : nothing}
        ${history === false ? off : message} ${adoption.field()}`;
    },
    submit: (form) => save(String(form.get("message") ?? "").trim()),
  });
}

/**
 * Writes a value unless the key has changed, and returns whether it did. A write with checks throws instead.
 * @param {Write} change its modifyIndex is 0 for a key that must not exist
 * @param {string} message for the history; may be empty
 * @returns {Promise<boolean>}
 */
export async function compareAndSet(change, message) {
  const { key, value, flags, ttl, binding, modifyIndex } = change;
  if (binding) {
    const content = { Value: encodeBase64(value), Flags: flags, TTL: ttl, Binding: binding };
    await transact([{ Verb: "cas", Key: key, Index: modifyIndex, ...content }], message || undefined);
    return true;
  }
  const params = { cas: modifyIndex, flags, ttl, message: message || undefined };
  return write({ path: `kv/${encodePath(key)}`, params, body: value, needs: rule("key", key, "write") });
}
