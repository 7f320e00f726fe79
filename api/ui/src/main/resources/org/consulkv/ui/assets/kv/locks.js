// Finds the locks and semaphores that a change of keys would take from their holders.
import { html } from "lit";
import { ApiError, fetchJson, rule } from "../core/api.js";
import { encodePath } from "../core/router.js";
import { baseName, isAddressable, parentOf } from "./keys.js";

/** A change was not made, because a session would lose a lock. */
export class LockedError extends Error {
  /** @param {string} name of a key or a folder */
  constructor(name) {
    super(`${name} is locked by a session. This change would break the lock.`);
  }
}

export const breakLocksField = () =>
  html`<label class="check"><input name="break-locks" type="checkbox" />Take locks from their holders</label>`;

/**
 * Throws if a key below the folder is locked.
 * @param {string} folder
 */
export async function requireNoLockBelow(folder) {
  let listed = folder;
  while (!isAddressable(listed)) listed = parentOf(listed);
  const params = { keys: "", filter: 'Session != ""', limit: listed === folder ? 1 : undefined };
  const needs = rule("key_prefix", listed, "list");
  /** @type {string[]} */
  const keys = await fetchJson({ path: `kv/${encodePath(listed)}`, params, needs }).catch((error) => {
    if (error instanceof ApiError && error.status === 404) return [];
    throw error;
  });
  const locked = keys.find((key) => key.startsWith(folder));
  if (locked) throw new LockedError(`The key ${locked}`);
}

/**
 * Throws if the key lists the holders of a semaphore that is in use. Each of them locks a key beside it.
 * @param {string} key
 */
export async function requireNoSemaphore(key) {
  if (baseName(key) === ".lock") await requireNoLockBelow(parentOf(key));
}

/**
 * Throws if the deletion or expiry of the entry would break a lock. Its ModifyIndex changes when one is acquired.
 * @param {{ Key: string, Locked: boolean }} entry
 */
export async function requireUnlocked({ Key, Locked }) {
  if (Locked) throw new LockedError(`The key ${Key}`);
  await requireNoSemaphore(Key);
}
