import { html, nothing } from "lit";
import { copyButton } from "../components/copy.js";
import { download, openDialog, toast } from "../components/dialog.js";
import { table } from "../components/lists.js";
import { UndoGuard, showSafetySnapshot } from "../components/safety-snapshot.js";
import { badge, elapsed, empty, facts, figure, heading, loaded, problem, readOnlyNote } from "../components/widgets.js";
import { ApiError, send } from "../core/api.js";
import { bytes, count, shortDuration } from "../core/format.js";
import { route } from "../core/router.js";
import { notify } from "../core/state.js";
import { View } from "../core/view.js";

const SNAPSHOT = { path: "snapshot", needs: 'acl = "write"' };

const EXAMPLE = `snapshot_agent {
  snapshot { interval = "1h", retain = 48 }
  local_storage { path = "/var/backups/consul" }
}`;

/**
 * @typedef {object} Schedule
 * @property {string} Node the leader
 * @property {string} Interval
 * @property {number} Retain
 * @property {string} Directory
 * @property {{ Time: string, Error: string } | null} Last
 * @property {{ Name: string, Bytes: number, Time: string }[]} Files newest first
 */

/** Shows the scheduled snapshots, and saves and restores the whole state of a datacenter. */
export default class SnapshotsPage extends View {
  render() {
    const schedule = this.watch({
      path: "internal/ui/snapshot-schedule",
      needs: 'operator = "read"',
      pollMillis: 3000,
      needsLeader: true,
    });
    const mayRestore = this.mayWrite("acl");
    const actions = html`
      ${mayRestore ? html`<button @click=${openRestore}>Restore a snapshot</button>` : nothing}
      <button class="primary" ?disabled=${this.busy} @click=${() => this.act(save)}>Take and download</button>
    `;
    const below = `A snapshot has all data of ${route.datacenter}, including its secrets. Store it safely.`;
    return html`
      ${heading("Snapshots", { below, actions })} ${problem(this.failure)}
      ${mayRestore === false ? readOnlyNote(SNAPSHOT.needs) : nothing} ${loaded(schedule, scheduled)}
    `;
  }
}
customElements.define("snapshots-page", SnapshotsPage);

/** @param {Schedule} schedule */
function scheduled({ Node, Interval, Retain, Directory, Last, Files }) {
  if (Interval === "0s") {
    return html`<div class="card empty">
      <strong>No snapshots are scheduled</strong>
      <p>Add this to the configuration of every server, and restart them one at a time:</p>
      <pre>${EXAMPLE}</pre>
      ${copyButton("configuration", EXAMPLE)}
    </div>`;
  }
  const [newest] = Files;
  const result = Last && (Last.Error ? badge("critical", "failed") : badge("passing", "saved"));
  const list = table(Files, (file) => file.Name, [
    { title: "File", cell: (file) => html`<code>${file.Name}</code>` },
    { title: "Size", style: "numeric", cell: (file) => bytes(file.Bytes) },
    { title: "Age", style: "numeric", cell: (file) => elapsed(file.Time) },
  ]);
  return html`
    ${Last?.Error ? problem(`The last scheduled snapshot failed on ${Node}: ${Last.Error}`) : nothing}
    <div class="grid">
      ${figure("Last attempt", Last ? ago(Last.Time) : "None yet", result ?? `since ${Node} started`)}
      ${figure("Newest snapshot", newest ? ago(newest.Time) : "None", newest ? bytes(newest.Bytes) : `on ${Node}`)}
      ${figure("Schedule", `Every ${shortDuration(Interval)}`, `keeps ${count(Retain, "snapshot")}`)}
    </div>
    <div>
      <h2>Files on ${Node}</h2>
      <p class="muted">In <code>${Directory}</code>. Other servers have those that they saved as the leader.</p>
    </div>
    ${newest ? list : empty("The leader has no scheduled snapshots")}
  `;
}

/** @param {string} time */
const ago = (time) => html`${elapsed(time)} ago`;

async function save() {
  const name = `${route.datacenter}-${new Date().toISOString().replace(/[-:]|\.\d+/g, "")}.snap`;
  const file = await (await send(SNAPSHOT)).blob();
  download(name, [file]);
  toast(`Downloaded ${name} (${bytes(file.size)})`);
}

const forceField = () =>
  html`<label class="check"><input name="force" type="checkbox" />Restore even if that could widen access</label>`;

/** Many clusters are called dc1, so the dialog also names the agent and the servers. */
function openRestore() {
  const { datacenter } = route;
  const undo = new UndoGuard();
  let wasRefused = false;
  /** The consent holds only for the file that was refused. */
  const onFile = () => {
    wasRefused = false;
    notify();
  };
  openDialog({
    title: `Replace all data in ${datacenter}`,
    action: "Restore",
    pending: "Uploading and restoring the snapshot. This cannot be cancelled.",
    destructive: true,
    confirmation: datacenter,
    content(dialog) {
      const servers = dialog.watch({ path: "status/peers", pollMillis: 10_000 }).data?.join(", ");
      return html`
        <p>This undoes all changes since the snapshot. The leader first saves the present state.</p>
        <p>
          Agents register their services again. Tokens that are newer than the snapshot stop working, which may include
          yours.
        </p>
        <div class="notice warning">${facts({ Datacenter: datacenter, Agent: location.host, Servers: servers })}</div>
        <label>Snapshot file <input name="file" type="file" required @change=${onFile} /></label>
        ${wasRefused ? forceField() : nothing} ${undo.field()}
      `;
    },
    async submit(form) {
      const params = { force: form.has("force") ? "" : undefined };
      try {
        showSafetySnapshot(await undo.send({ ...SNAPSHOT, params, body: /** @type {File} */ (form.get("file")) }));
      } catch (error) {
        wasRefused ||= error instanceof ApiError && error.status === 400;
        throw error;
      }
      return `Restored ${datacenter}`;
    },
  });
}
