// The field for the end of the activity's range.
import { html, noChange } from "lit";
import { live } from "lit/directives/live.js";
import { dateTime } from "../core/format.js";
import { param, setParam } from "../core/router.js";

const NAME = "until";

/** @param {HTMLInputElement} field */
const timeIn = (field) => new Date(field.value).toJSON() ?? "";

/**
 * While a time is typed, it passes through incomplete values, such as the month 0 of 08. These are ignored, and the
 * field is not set, which would erase it or restart the number that is being typed.
 * @param {number | undefined} end
 */
export function untilField(end) {
  const focused = document.activeElement;
  const isTyped =
    focused instanceof HTMLInputElement &&
    focused.name === NAME &&
    (focused.validity.badInput || timeIn(focused) === param(NAME));
  const local = end ? dateTime(end).slice(0, 19).replace(" ", "T") : "";
  /** @param {{ target: HTMLInputElement }} event */
  const onChange = ({ target }) => target.validity.badInput || setParam(NAME, timeIn(target));
  return html`<label
    >Until${end ? "" : " now, or"}<input
      type="datetime-local"
      name=${NAME}
      step="1"
      max="9999-12-31T23:59:59"
      .value=${isTyped ? noChange : live(local)}
      @change=${onChange}
  /></label>`;
}
