import { nothing } from "lit";
import { View } from "../core/view.js";

/** The versions of a key. */
export class KeyHistory extends View {
  key = "";

  render() {
    return nothing;
  }
}
customElements.define("key-history", KeyHistory);
