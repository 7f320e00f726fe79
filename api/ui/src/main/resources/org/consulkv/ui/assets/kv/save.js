// Saving a value: the dialog with its difference, and the write.
import { html } from "lit";
import { openDialog } from "../components/dialog.js";
import { problem } from "../components/widgets.js";
import { ApiError, exchange, fetchJson, kindOf, rule, write } from "../core/api.js";
import { encodePath } from "../core/router.js";
import { diff } from "./diff.js";
import { keepsHistory } from "./history.js";
import { stringifyWithFlags } from "./keys.js";

/** @typedef {{ key: string, value: string, flags?: string, ttl?: string, modifyIndex: number }} Write */

const SYNC_ATTEMPTS = 5;

/**
 * @param {{ key: string, before: string | null, after: string, language: string, error?: string }} change
 * @param {(message: string) => Promise<void>} save
 */
export function openSave({ key, before, after, language, error }, save) {
  openDialog({
    title: error ? `Save invalid ${language}?` : `Save ${key}`,
    action: error ? "Save anyway" : "Save",
    destructive: Boolean(error),
    content(dialog) {
      const history = keepsHistory(dialog, key);
      const message = html`<label>
        Message <input name="message" placeholder="Optional: why, for the history" autocomplete="off" autofocus />
      </label>`;
      const off = html`<p class="muted">The history is off, so the previous value and a message are not kept.</p>`;
      return html`${problem(error)}
        <div class="saving">${diff(before, after, "Your changes")}</div>
        ${history === false ? off : message}`;
    },
    submit: (form) => save(String(form.get("message") ?? "").trim()),
  });
}

/**
 * Writes a value unless the key has changed, and returns whether it did.
 * @param {Write} change its modifyIndex is 0 for a key that must not exist
 * @param {string} message for the history; may be empty
 * @returns {Promise<boolean>}
 */
export function compareAndSet(change, message) {
  const { key, value, flags, ttl, modifyIndex } = change;
  if (message) return sync(change, message);
  const params = { cas: modifyIndex, flags, ttl };
  return write({ path: `kv/${encodePath(key)}`, params, body: value, needs: rule("key", key, "write") });
}

/**
 * Only a sync takes a message in every state version. It compares the index of all keys that start with the name, so
 * this reads that index first and then checks the key: if the sync succeeds, the key cannot have changed after the
 * check. A change of another such key only causes another attempt. A sync removes a TTL, which is therefore set again,
 * unless someone else has written the key by then.
 * @param {Write} change
 * @param {string} message
 */
async function sync({ key, value, flags = "0", ttl, modifyIndex }, message) {
  const path = encodePath(key);
  const Value = btoa(Array.from(new TextEncoder().encode(value), (byte) => String.fromCharCode(byte)).join(""));
  const body = stringifyWithFlags({ Set: [{ Key: key, Value, Flags: flags }] });
  const needs = `${rule("key", key, "write")}\n${rule("key_prefix", key, "list")}`;
  let Index;
  for (let attempt = 1; ; attempt++) {
    const list = await exchange({ path: `kv/${path}`, params: { keys: "", limit: 1 } });
    if (!list.ok && list.status !== 404) throw new ApiError(list.status, await list.text(), needs, kindOf(list));
    if ((await currentIndex(path)) !== modifyIndex) return false;
    try {
      ({ Index } = await write({
        path: `kv-sync/${path}`,
        params: { cas: list.headers.get("X-Consul-Index") ?? 0, message },
        body,
        needs,
      }));
      break;
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 409) || attempt === SYNC_ATTEMPTS) throw error;
    }
  }
  if (ttl) {
    const parts = [{ KV: { Verb: "check-index", Key: key, Index } }, { KV: { Verb: "renew", Key: key, TTL: ttl } }];
    await write({ path: "txn", body: JSON.stringify(parts) }).catch((error) => {
      throw new Error(`The value is saved, but without its TTL of ${ttl}. Set that again. ${error.message}`);
    });
  }
  return true;
}

/** @param {string} path of a key, which has the index 0 if it is missing */
async function currentIndex(path) {
  try {
    return (await fetchJson({ path: `kv/${path}` }))[0].ModifyIndex;
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return 0;
    throw error;
  }
}
