// Notices what somebody else has changed since a dialog showed a key.
import { shortDuration } from "../core/format.js";
import { currentEntry } from "./bulk.js";

/** @import { Entry } from "./bulk.js" */
/** @typedef {Pick<Entry, "Key" | "ModifyIndex" | "TTL" | "Health">} Seen */

/** What can change while the ModifyIndex stays, as comparable text. */
export const ATTRIBUTES = {
  TTL: (/** @type {Seen} */ { TTL }) => shortDuration(TTL ?? ""),
  checks(/** @type {Seen} */ { Health }) {
    const checks = (Health?.Checks ?? []).flatMap(({ Role, Node, CheckID, Type, Target, ProbeFrom, Definition }) =>
      Role === "inherited"
        ? []
        : [Role === "own" ? [ProbeFrom || Node, Definition ?? [Type, Target]] : [Node, CheckID]],
    );
    return JSON.stringify([checks, Health?.DeleteAfter]);
  },
};

/** A key as the user saw it when deciding to change one of its attributes. */
export class SeenKey {
  #attribute;
  #wasReported = false;

  /**
   * @param {Seen} entry
   * @param {keyof typeof ATTRIBUTES} attribute
   */
  constructor(entry, attribute) {
    this.entry = entry;
    this.#attribute = attribute;
  }

  /**
   * Reads the key for a check-and-set. If it has changed, this throws and updates `entry`, so that the user decides
   * again. A new value is reported only once, or a key that changes every second could not be edited.
   */
  async reread() {
    const seen = this.entry;
    const current = await currentEntry(seen.Key);
    if (!current) throw new Error(`The key ${seen.Key} was deleted meanwhile.`);
    const textOf = ATTRIBUTES[this.#attribute];
    const isSame = textOf(current) === textOf(seen);
    if (isSame && (this.#wasReported || current.ModifyIndex === seen.ModifyIndex)) return current;
    this.entry = current;
    this.#wasReported = true;
    const what = isSame ? "this key" : `the ${this.#attribute} of this key`;
    throw new Error(`Not saved: someone else changed ${what} meanwhile. Submit again if you still want your change.`);
  }
}
