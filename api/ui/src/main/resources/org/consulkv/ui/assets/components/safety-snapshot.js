// Writes before which the leader may save a safety snapshot.
import { html, nothing } from "lit";
import { ApiError, sendWrite } from "../core/api.js";
import { copyButton } from "./copy.js";
import { openDialog } from "./dialog.js";
import { problem } from "./widgets.js";

/** Makes the write of a dialog fail if it could not be undone, until the user agrees to that. */
export class UndoGuard {
  #wasRefused = false;
  #isWaived = false;

  /** The question, once the leader has refused. */
  field() {
    /** @param {Event} event */
    const onChange = (event) => (this.#isWaived = /** @type {HTMLInputElement} */ (event.target).checked);
    return this.#wasRefused
      ? html`<label class="check"
          ><input type="checkbox" @change=${onChange} />Proceed without a safety snapshot</label
        >`
      : nothing;
  }

  /**
   * As `sendWrite`.
   * @param {Parameters<typeof sendWrite>[0]} request
   */
  async send(request) {
    try {
      const params = { ...request.params, "require-undo": this.#isWaived ? undefined : "" };
      return await sendWrite({ ...request, params });
    } catch (error) {
      this.#wasRefused ||= error instanceof ApiError && error.kind === "no-undo";
      throw error;
    }
  }
}

/** @param {Response} response of a write that has succeeded */
export function showSafetySnapshot(response) {
  const report = new URLSearchParams(response.headers.get("X-Consul-Safety-Snapshot") ?? "");
  const { status, server, file = "", earlier, error } = Object.fromEntries(report);
  if (status === "empty") return;
  const command = `consul snapshot restore '${file.replaceAll("'", "'\\''")}'`;
  const saved = html`<p>Server ${server} has saved it, for 72 hours. To go back, run on that server:</p>
    <pre>${command}</pre>
    ${copyButton("command", command)}
    ${Number(earlier) > 0 ? html`<p>To go back further, see the earlier files in the same directory.</p>` : nothing}`;
  const missing = error ? `Server ${server} could not save it: ${error}` : "The leader reported no snapshot of it.";
  openDialog({ title: "The previous state", content: () => (status === "saved" ? saved : problem(missing)) });
}

/** @param {Response} response */
export const reportsSnapshot = (response) => response.headers.has("X-Consul-Safety-Snapshot");
