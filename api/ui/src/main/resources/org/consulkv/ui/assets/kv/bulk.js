// Operations on many keys. They run in batches, so folders may have any size.
import { ApiError, fetchJson, rule, send, sendWrite, write } from "../core/api.js";
import { encodePath } from "../core/router.js";
import { bindingOf, healthRequest } from "./bindings.js";
import { isDuration } from "./expiry.js";
import { decodeBase64, parseWithFlags, stringifyWithFlags } from "./keys.js";
import { LockedError, requireNoLockBelow, requireUnlocked } from "./locks.js";

/** @import { UndoGuard } from "../components/safety-snapshot.js" */
/** @import { Binding, CheckAdoption, Health } from "./bindings.js" */
/** @typedef {{ TTL?: string, Health?: Health }} Details */
/** @typedef {Details & { Key: string, Value: string, Flags: string, ModifyIndex: number, Locked: boolean }} Entry */
/** @typedef {{ Value?: string, Flags?: string, TTL?: string, Binding?: Binding }} Content */
/** @typedef {Content & { Verb: string, Key: string, Index?: number }} Operation */
/** @typedef {Content & { Key: string, where: string }} FileEntry */
/** @typedef {{ signal: AbortSignal, advance: (keys: number) => void }} Progress */

/** Below the default limits of a transaction: 128 operations and 512 kB. */
const MAX_OPERATIONS = 64;
const MAX_CHARS = 256 * 1024;

/** The lock and progress of a shared watch, which are neither exported nor imported. */
export const WATCH_KEY = /^_watches\/[^/]+\/(?:lock|position|test)$/;

/**
 * The entries below a prefix, in batches.
 * @param {string} prefix
 * @param {AbortSignal} signal
 */
export async function* entriesBelow(prefix, signal) {
  const needs = rule("key_prefix", prefix, "list");
  for (let after = ""; ;) {
    /** @type {Entry[]} */
    const batch = await fetchJson({ path: "internal/ui/entries", params: { prefix, after }, needs, signal });
    if (batch.length === 0) return;
    const garbled = batch.find((entry) => entry.Key.includes("\ufffd"));
    if (garbled) throw new Error(`The name of the key ${garbled.Key} is not valid UTF-8.`);
    yield batch;
    after = batch[batch.length - 1].Key;
  }
}

/**
 * Reads a key as it is now, with the definitions of its checks. Renewals change its TTL without waking watchers.
 * @param {string} key
 * @returns {Promise<Entry | undefined>} undefined if it does not exist
 */
export async function currentEntry(key) {
  try {
    const request = { path: `kv/${encodePath(key)}`, params: { details: "" }, needs: rule("key", key, "read") };
    const [{ Value, Flags, ModifyIndex, Session, TTL, Health }] = parseWithFlags(await (await send(request)).text());
    const entry = { Key: key, Value: Value ?? "", Flags, ModifyIndex, Locked: Boolean(Session), TTL };
    return { ...entry, Health: Health && (await fetchJson(healthRequest(key)))[0] }; // only that has definitions
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/** @param {number | undefined} index that a key was expected to have */
const conflictOf = (index) => (index ? "was changed meanwhile" : "exists already");

/** @param {Operation[]} operations */
export const fitsInTransaction = (operations) =>
  operations.length <= MAX_OPERATIONS && JSON.stringify(operations).length <= MAX_CHARS;

/**
 * Applies all operations or none.
 * @param {Operation[]} operations
 * @param {string} [message] for the history
 * @param {UndoGuard} [undo] for operations that may delete many keys
 */
export async function transact(operations, message, undo) {
  try {
    const request = { path: "txn", params: { message }, body: stringifyWithFlags(operations.map((KV) => ({ KV }))) };
    const response = await (undo ? undo.send(request) : sendWrite(request));
    await response.text();
    return response;
  } catch (error) {
    if (!(error instanceof ApiError && error.status === 409) || error.kind === "no-undo") throw error;
    const { OpIndex, What } = JSON.parse(error.message).Errors[0];
    const { Verb, Key, Index, Binding } = operations[OpIndex];
    if (Verb === "check-unlocked" && !error.isDenied && What.endsWith("is locked"))
      throw new LockedError(`A key in ${Key}`);
    const reason = conflictOf(Index);
    const isConditional = ["cas", "delete-cas", "check-index", "check-not-exists"].includes(Verb);
    const isStale = isConditional && !error.isDenied && (await differsFrom(Key, Index ?? 0));
    const message = isStale ? `The key ${Key} ${reason}.` : What;
    const needs = rule(["delete-tree", "check-unlocked"].includes(Verb) ? "key_prefix" : "key", Key, "write");
    const forChecks = "\n# and node:read and service:read for the checks that it names, node:write for its own";
    throw new ApiError(error.status, message, Binding ? needs + forChecks : needs, error.kind);
  }
}

/**
 * Whether a key exists with another index than the expected one. A transaction reports that only in words.
 * @param {string} key
 * @param {number} index 0 if the key must not exist
 */
async function differsFrom(key, index) {
  try {
    const body = JSON.stringify([{ KV: { Verb: "get", Key: key } }]);
    return (await fetchJson({ path: "txn", method: "PUT", body })).Results[0].KV.ModifyIndex !== index;
  } catch {
    return false; // the agent's own words are shown
  }
}

/**
 * Reads those of the keys that exist and that the token may read, whatever their names.
 * @param {string[]} keys
 * @param {AbortSignal} [signal]
 * @returns {AsyncGenerator<Entry & { Session?: string }>}
 */
export async function* existing(keys, signal) {
  for (let start = 0; start < keys.length; start += MAX_OPERATIONS) {
    const reads = keys.slice(start, start + MAX_OPERATIONS).map((Key) => ({ KV: { Verb: "get-or-empty", Key } }));
    const response = await send({
      path: "txn",
      method: "PUT",
      params: { details: "" },
      body: JSON.stringify(reads),
      signal,
    });
    for (const { KV } of parseWithFlags(await response.text()).Results ?? []) {
      if (KV.ModifyIndex > 0) yield { ...KV, Locked: Boolean(KV.Session) };
    }
  }
}

/**
 * Writes a value that may be too large for a transaction.
 * @param {Operation} operation
 */
async function applyLarge({ Key, Value = "", Flags, TTL, Index }) {
  const request = {
    path: `kv/${encodePath(Key)}`,
    params: { flags: Flags, ttl: TTL, cas: Index },
    body: decodeBase64(Value),
  };
  if (!(await write({ ...request, needs: rule("key", Key, "write") })))
    throw new Error(`The key ${Key} ${conflictOf(Index)}.`);
}

/**
 * @param {Operation[][]} steps for each key: a write, and what belongs into the same transaction
 * @param {Progress} progress
 */
async function apply(steps, progress) {
  for (let start = 0, end = 0; start < steps.length; start = end) {
    progress.signal.throwIfAborted();
    for (let chars = 0, operations = 0; end < steps.length; end++) {
      chars += JSON.stringify(steps[end]).length;
      operations += steps[end].length;
      if (chars > MAX_CHARS || operations > MAX_OPERATIONS) break;
    }
    await (end > start ? transact(steps.slice(start, end).flat()) : applyLarge(steps[end++][0]));
    progress.advance(end - start);
  }
}

/**
 * Throws if one of the keys exists.
 * @param {string[]} keys
 * @param {Progress} progress
 */
export async function requireAbsent(keys, progress) {
  for (let start = 0; start < keys.length; start += MAX_OPERATIONS) {
    progress.signal.throwIfAborted();
    const batch = keys.slice(start, start + MAX_OPERATIONS);
    await transact(batch.map((Key) => ({ Verb: "check-not-exists", Key })));
    progress.advance(batch.length);
  }
}

/**
 * Deletes a folder, or a key that is unchanged since it was read.
 * @param {string | Entry} target
 * @param {boolean} breaksLocks
 * @param {UndoGuard} undo
 */
export async function remove(target, breaksLocks, undo) {
  if (typeof target !== "string") {
    if (!breaksLocks) await requireUnlocked(target);
    return transact([{ Verb: "delete-cas", Key: target.Key, Index: target.ModifyIndex }]);
  }
  const deletion = { Verb: "delete-tree", Key: target };
  if (breaksLocks) return transact([deletion], undefined, undo);
  await requireNoLockBelow(target);
  return transact([{ Verb: "check-unlocked", Key: target }, deletion], undefined, undo);
}

/**
 * Changes the TTL of a key that is unchanged since it was read.
 * @param {Entry} entry
 * @param {string} TTL empty to remove it, which only a write can
 */
export function setTtl({ Key, Value, Flags, ModifyIndex: Index }, TTL) {
  if (!TTL) return applyLarge({ Verb: "cas", Key, Value, Flags, Index });
  return transact([
    { Verb: "check-index", Key, Index },
    { Verb: "renew", Key, TTL },
  ]);
}

/**
 * Adds checks to a write. They must be in the same transaction, because a key without them counts as passing.
 * @param {Operation[]} step a write, and what belongs into the same transaction
 * @param {string} source the name of the key in errors
 * @param {Binding | undefined} binding
 * @param {CheckAdoption} adoption
 */
export async function withBinding([first, ...rest], source, binding, adoption) {
  if (!binding || Object.keys(binding).length === 0) return [first, ...rest];
  const step = [{ ...first, Binding: await adoption.writable(source, binding) }, ...rest];
  if (JSON.stringify(step).length > MAX_CHARS)
    throw new Error(`The key ${source} is too large to be written with its checks. Use consul kv export and import.`);
  return step;
}

/**
 * Returns the parts of a file in the format of `consul kv export`.
 * @param {string} prefix
 * @param {Progress} progress
 */
export async function exportFolder(prefix, progress) {
  /** @type {Blob[]} */
  const parts = [];
  for await (const batch of entriesBelow(prefix, progress.signal)) {
    const entries = batch.filter(({ Key }) => !WATCH_KEY.test(Key));
    const lines = entries.map(({ Key, Flags, Value, TTL, Health }) =>
      stringifyWithFlags({ key: Key, flags: Flags, value: Value, ttl: TTL, binding: bindingOf({ Key, Health }) }),
    );
    if (lines.length > 0) parts.push(new Blob([parts.length > 0 ? ",\n" : "", lines.join(",\n")]));
    progress.advance(batch.length);
  }
  return ["[\n", ...parts, "\n]\n"];
}

/**
 * Checks a whole file in the format of `consul kv export`, and returns its entries.
 * @param {string} text
 * @returns {FileEntry[]}
 */
export function entriesOfExport(text) {
  return parseExport(text).flatMap((item, at) => {
    const [key, Value, Flags] = [item.key, item.value ?? "", String(item.flags ?? 0)];
    const where = `Entry ${at + 1} of the file`;
    if (typeof key !== "string" || key === "") throw new Error(`${where}: "key" must be a string and not empty.`);
    if (!isBase64(Value)) throw new Error(`${where}: "value" must be Base64.`);
    if (!/^\d+$/.test(Flags) || BigInt(Flags) >= 2n ** 64n)
      throw new Error(`${where}: "flags" must be an unsigned 64-bit number.`);
    const TTL = item.ttl ?? undefined;
    if (TTL !== undefined && !isDuration(TTL)) throw new Error(`${where}: "ttl" must be a duration such as 30s.`);
    const binding = item.binding ?? undefined;
    if (binding !== undefined && binding.constructor !== Object)
      throw new Error(`${where}: "binding" must be an object.`);
    return WATCH_KEY.test(key) ? [] : [{ Key: key, Value, Flags, TTL, Binding: binding, where }];
  });
}

/**
 * Checks that all entries can be written, and then writes them with check-and-set.
 * @param {FileEntry[]} entries
 * @param {{ replaced?: Map<string, Entry>, adoption: CheckAdoption }} how no other keys than `replaced` may exist
 * @param {Progress} checking
 * @param {Progress} writing
 */
export async function importEntries(entries, { replaced, adoption }, checking, writing) {
  const keys = new Set();
  const steps = [];
  for (const { Key, Value, Flags, TTL, Binding, where } of entries) {
    if (!replaced && keys.has(Key)) throw new Error(`${where} repeats the key ${Key}.`);
    const verb = keys.has(Key) ? { Verb: "set" } : { Verb: "cas", Index: replaced?.get(Key)?.ModifyIndex ?? 0 };
    keys.add(Key);
    steps.push(await withBinding([{ ...verb, Key, Value, Flags, TTL }], Key, Binding, adoption));
  }
  if (!replaced) await requireAbsent([...keys], checking);
  await apply(steps, writing);
}

/**
 * Returns the entries with field names in lower case, because `consul kv import` ignores their case.
 * @param {string} text
 */
function parseExport(text) {
  const expected = "The file must contain a JSON list, as consul kv export writes it.";
  let items;
  try {
    items = parseWithFlags(text);
  } catch (cause) {
    throw new Error(`${expected} ${cause}`, { cause });
  }
  if (!Array.isArray(items)) throw new Error(expected);
  return items.map((item) =>
    Object.fromEntries(Object.entries(item ?? {}).map(([name, value]) => [name.toLowerCase(), value])),
  );
}

/** @param {unknown} value */
const isBase64 = (value) => typeof value === "string" && value.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(value);
