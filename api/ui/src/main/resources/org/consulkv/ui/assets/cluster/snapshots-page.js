import { html } from "lit";
import { download, openDialog, toast } from "../components/dialog.js";
import { facts, heading, problem, readOnlyNote } from "../components/widgets.js";
import { send, write } from "../core/api.js";
import { bytes } from "../core/format.js";
import { route } from "../core/router.js";
import { View } from "../core/view.js";

const SNAPSHOT = { path: "snapshot", needs: 'acl = "write"' };

/** Saves and restores the whole state of a datacenter. */
export default class SnapshotsPage extends View {
  render() {
    const restore = html`<button class="danger" @click=${openRestore}>Restore a snapshot</button>`;
    return html`
      ${heading("Snapshots", { below: "A snapshot contains all keys, services, sessions and tokens of a datacenter" })}
      ${problem(this.failure)}
      <div class="grid two">
        <div class="card stack">
          <h2>Save</h2>
          <p class="grow">
            Takes a snapshot of ${route.datacenter} and downloads it. The file contains secrets, so store it safely.
          </p>
          <div>
            <button class="primary" ?disabled=${this.busy} @click=${() => this.act(save)}>Take and download</button>
          </div>
        </div>
        <div class="card stack">
          <h2>Restore</h2>
          <p class="grow">
            Replaces all data in ${route.datacenter} with that of a file. All changes since the snapshot are lost.
          </p>
          <div>${this.mayWrite("acl") === false ? readOnlyNote(SNAPSHOT.needs) : restore}</div>
        </div>
      </div>
    `;
  }
}
customElements.define("snapshots-page", SnapshotsPage);

async function save() {
  const name = `${route.datacenter}-${new Date().toISOString().replace(/[-:]|\.\d+/g, "")}.snap`;
  const file = await (await send(SNAPSHOT)).blob();
  download(name, [file]);
  toast(`Downloaded ${name} (${bytes(file.size)})`);
}

/** Many clusters are called dc1, so the dialog also names the agent and the servers. */
function openRestore() {
  const { datacenter } = route;
  openDialog({
    title: `Replace all data in ${datacenter}`,
    action: "Restore",
    destructive: true,
    confirmation: datacenter,
    content(dialog) {
      const servers = dialog.watch({ path: "status/peers", pollMillis: 10_000 }).data?.join(", ");
      return html`
        <div class="notice warning">${facts({ Datacenter: datacenter, Agent: location.host, Servers: servers })}</div>
        <label>Snapshot file <input name="file" type="file" required /></label>
      `;
    },
    async submit(form) {
      await write({ ...SNAPSHOT, body: /** @type {File} */ (form.get("file")) });
      return `Restored ${datacenter}`;
    },
  });
}
