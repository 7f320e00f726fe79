// Sessions, as the pages of a node and of a locked key show and end them.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { rule, write } from "../core/api.js";

/**
 * @typedef {object} Session
 * @property {string} ID
 * @property {string} Name
 * @property {string} Node
 * @property {string} TTL
 * @property {string} Behavior
 * @property {number} LockDelay in nanoseconds
 * @property {number} [StopTime] in nanoseconds; only if its holder fences itself
 * @property {string[]} [Checks]
 * @property {string[] | null} NodeChecks
 * @property {{ ID: string }[] | null} ServiceChecks
 */

/** @param {Session} session */
export const effectOnKeys = ({ Behavior }) => (Behavior === "delete" ? "deleted" : "released");

/** @param {Session} session */
export const lockDelay = ({ LockDelay }) => `${LockDelay / 1e9}s`;

/** @param {Session} session */
export function openEndSession(session) {
  const { ID, Name, Node, LockDelay, StopTime } = session;
  openDialog({
    title: `End the session ${Name || ID}`,
    action: "End session",
    destructive: true,
    content: () => html`
      <p>
        <strong>All keys that this session has locked are ${effectOnKeys(session)}.</strong>
        ${LockDelay > 0 ? `They cannot be locked for ${lockDelay(session)}.` : nothing}
        ${StopTime === undefined ? nothing : "Nobody gets them before its program has stopped, or its TTL has passed."}
      </p>
      <p>This does not stop the program that holds the session. It may continue until it notices the loss.</p>
    `,
    async submit() {
      const needs = `${rule("session", Node, "write")}\n# and "write" on each key that the session has locked`;
      await write({ path: `session/destroy/${ID}`, needs });
      return "Ended the session";
    },
  });
}
