// Duplicates or renames a key or a folder in one write, by the rules of `consul kv cp` and `consul kv mv`.
import { ApiError, exchange, fetchJson, kindOf, rule } from "../core/api.js";
import { encodePath } from "../core/router.js";
import { bindingOf } from "./bindings.js";
import {
  WATCH_KEY,
  currentEntry,
  entriesBelow,
  existing,
  fitsInTransaction,
  requireAbsent,
  transact,
  withBinding,
} from "./bulk.js";
import { checked, isAddressable, stringifyWithFlags } from "./keys.js";
import { requireUnlocked } from "./locks.js";

/** @import { UndoGuard } from "../components/safety-snapshot.js" */
/** @import { CheckAdoption } from "./bindings.js" */
/** @import { Entry, Operation, Progress } from "./bulk.js" */
/**
 * @typedef {object} Transfer
 * @property {string} from
 * @property {string} to
 * @property {boolean} isFolder
 * @property {boolean} move
 * @property {CheckAdoption} adoption
 * @property {UndoGuard} undo
 */

/** The keys that steer a lock or a rollout. */
const CONTROL_KEY = /(?:^|\/)(?:\.(?:lock|now)$|\.\.[^/])/;

/**
 * Never replaces a key, and changes nothing if the source changes after it was read.
 * @param {Transfer} how
 * @param {Progress} progress of reading
 * @returns {Promise<{ written: number, omitted: number }>} numbers of keys
 */
export async function transfer(how, progress) {
  // Only a transaction can write checks and name any key; only a sync can be large, and notices a new key.
  const index = how.isFolder && isAddressable(how.from) ? await indexOf(how.from) : undefined;
  const entries = await read(how, progress);
  const steps = await stepsFor(entries, how);
  if (steps.length === 0) throw new Error(`${how.from} has no keys that a copy could keep.`);
  const hasChecks = steps.some(([{ Binding }]) => Binding);
  if (index !== undefined && !hasChecks) await sync(steps, index, how, progress);
  else if (fitsInTransaction(steps.flat())) await transact(steps.flat());
  else if (how.isFolder || !isAddressable(how.from)) {
    const cause = hasChecks ? "has keys with checks" : "has a name that a URL cannot hold";
    throw new Error(`${how.from} ${cause}, and is too large for one transaction. Export and import it.`);
  } else {
    const ofKey = await indexOf(how.from);
    await transact([{ Verb: "check-index", Key: how.from, Index: entries[0].ModifyIndex }]);
    await sync(steps, ofKey, how, progress);
  }
  return { written: steps.length, omitted: entries.length - steps.length };
}

/**
 * @param {Transfer} how
 * @param {Progress} progress
 */
async function read({ from, isFolder }, progress) {
  if (!isFolder) {
    const entry = await currentEntry(from);
    if (!entry) throw new Error(`The key ${from} was deleted meanwhile.`);
    return [entry];
  }
  const entries = [];
  for await (const batch of entriesBelow(from, progress.signal)) {
    entries.push(...batch);
    progress.advance(batch.length);
  }
  return entries;
}

/**
 * Omits what belongs to running programs, because a copy would outlast them.
 * @param {Entry[]} entries
 * @param {Transfer} how
 * @returns {Promise<Operation[][]>} for each key: its creation, and the comparison or deletion of its source
 */
async function stepsFor(entries, { from, to, isFolder, move, adoption }) {
  const ephemeral = await ephemeralKeys(entries);
  const steps = [];
  for (const entry of entries) {
    const { Key, Value, Flags, TTL, ModifyIndex } = entry;
    const name = Key.slice(from.length);
    if (move) await requireUnlocked(entry);
    if (!isFolder && ephemeral.has(Key)) throw new Error(`The key ${Key} ends with its session, and a copy would not.`);
    if (isFolder && (CONTROL_KEY.test(name) || WATCH_KEY.test(Key) || ephemeral.has(Key))) continue;
    const create = { Verb: "cas", Key: checked(to + name), Value, Flags, TTL, Index: 0 };
    const step = [create, { Verb: move ? "delete-cas" : "check-index", Key, Index: ModifyIndex }];
    steps.push(await withBinding(step, Key, bindingOf(entry), adoption));
  }
  return steps;
}

/**
 * The keys that end with their session, as far as the token may read sessions.
 * @param {Entry[]} entries
 */
async function ephemeralKeys(entries) {
  const locked = entries.filter(({ Locked }) => Locked).map(({ Key }) => Key);
  /** @type {{ ID: string, Behavior: string }[]} */
  const sessions = locked.length > 0 ? await fetchJson({ path: "session/list" }) : [];
  const deleting = new Set(sessions.filter(({ Behavior }) => Behavior === "delete").map(({ ID }) => ID));
  const keys = new Set();
  for await (const { Key, Session = "" } of existing(locked)) if (deleting.has(Session)) keys.add(Key);
  return keys;
}

/**
 * The index that a sync compares. Lists with the health of keys can report a later one.
 * @param {string} prefix
 */
async function indexOf(prefix) {
  const response = await exchange({ path: `kv/${encodePath(prefix)}`, params: { keys: "", limit: 1 } });
  const text = await response.text();
  if (!response.ok && response.status !== 404)
    throw new ApiError(response.status, text, rule("key_prefix", prefix, "list"), kindOf(response));
  return String(response.headers.get("X-Consul-Index"));
}

/**
 * @param {Operation[][]} steps
 * @param {string} sourceIndex from before the source was read
 * @param {Transfer} how
 * @param {Progress} progress
 */
async function sync(steps, sourceIndex, { from, to, move, undo }, { signal }) {
  const params = { cas: await indexOf(to), source: from, "source-cas": sourceIndex };
  const created = steps.map(([{ Key, Value, Flags, TTL }]) => ({ Key, Value, Flags, TTL }));
  await requireAbsent(
    created.map(({ Key }) => Key),
    { signal, advance: () => {} },
  );
  signal.throwIfAborted();
  const body = stringifyWithFlags({ Set: created, Delete: move ? steps.map(([, { Key }]) => Key) : [] });
  const needs = (move ? [from, to] : [to]).map((name) => rule("key_prefix", name, "write")).join("\n");
  try {
    await (await undo.send({ path: `kv-sync/${encodePath(to)}`, params, body, needs })).text();
  } catch (cause) {
    if (!(cause instanceof ApiError && cause.kind === "conflict")) throw cause;
    throw new Error(`${from} or ${to} was changed meanwhile. Nothing was written.`, { cause });
  }
}
