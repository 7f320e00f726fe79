import { nothing } from "lit";
import { View } from "../core/view.js";

/** The changes below a folder. */
export class FolderChanges extends View {
  folder = "";

  render() {
    return nothing;
  }
}
customElements.define("folder-changes", FolderChanges);
