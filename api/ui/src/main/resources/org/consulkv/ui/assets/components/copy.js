import { html } from "lit";
import { toast } from "./dialog.js";
import { icon } from "./icons.js";

/**
 * A button that puts text on the clipboard.
 * @param {string} what names the text in the button's label, such as "output"
 * @param {string} text
 */
export function copyButton(what, text) {
  /** @param {Event} event */
  const onClick = async (event) => {
    const isCopied = await copy(text, /** @type {HTMLElement} */ (event.currentTarget));
    toast(isCopied ? `Copied the ${what}` : `The browser refused to copy the ${what}. Select and copy it by hand.`);
  };
  return html`<button type="button" class="small" aria-label="Copy the ${what}" @click=${onClick}>
    ${icon("copy")} Copy
  </button>`;
}

/**
 * @param {string} text
 * @param {HTMLElement} button
 */
async function copy(text, button) {
  if (navigator.clipboard) {
    const [writing] = await Promise.allSettled([navigator.clipboard.writeText(text)]);
    if (writing.status === "fulfilled") return true;
  }
  // Pages that are served over plain HTTP have no clipboard object.
  const field = Object.assign(document.createElement("textarea"), { value: text });
  button.after(field); // in a modal dialog, the rest of the page cannot be selected
  field.select();
  const isCopied = document.execCommand("copy");
  field.remove();
  button.focus();
  return isCopied;
}
