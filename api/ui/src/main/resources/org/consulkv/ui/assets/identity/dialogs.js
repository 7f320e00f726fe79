// Creates, changes and deletes intentions.
import { html, nothing } from "lit";
import { openDialog } from "../components/dialog.js";
import { readOnlyNote, valueOf } from "../components/widgets.js";
import { ApiError, fetchJson, write } from "../core/api.js";
import { count } from "../core/format.js";
import { allows, deciding, intentionRule, applyingTo, sameName, suggestions, titleOf } from "./intentions.js";

/** @import { FormDialog } from "../components/dialog.js" */
/** @import { Intention } from "./intentions.js" */
/** @typedef {Pick<Intention, "SourceName" | "DestinationName">} Ends */

/** A name with a slash cannot be used in the API's parameters. */
const NAME_PATTERN = "\\s*(\\*|[^*\\/]*[^*\\/\\s])\\s*";

/** @param {Ends} ends */
const exact = ({ SourceName, DestinationName }) => ({
  path: "connect/intentions/exact",
  params: { source: SourceName, destination: DestinationName },
  needs: intentionRule(DestinationName, "write"),
});

/**
 * @param {Ends} ends
 * @returns {Promise<Intention | undefined>}
 */
async function read(ends) {
  try {
    return await fetchJson(exact(ends));
  } catch (error) {
    if (error instanceof ApiError && error.status === 404) return undefined;
    throw error;
  }
}

/**
 * The API has no check-and-set for a single intention, so this comparison is not atomic with the write.
 * @param {Intention} shown
 */
async function requireUnchanged(shown) {
  /** @param {Intention} [it] */
  const content = (it) => JSON.stringify(it && [it.ID, it.Action, it.Description, it.Permissions, it.Meta]);
  if (content(await read(shown)) !== content(shown)) {
    throw new Error(
      "Someone has changed or deleted this intention in the meantime. Close the dialog to see the change.",
    );
  }
}

/**
 * @param {string} chosen
 * @param {Intention} [before]
 */
function actionFields(chosen, before) {
  const rules = before?.Permissions;
  /** @type {(value: string, label: string) => unknown} */
  const choice = (value, label) =>
    html`<label class="check">
      <input type="radio" name="action" value=${value} ?checked=${value === chosen} />${label}
    </label>`;
  return html`
    <fieldset>
      <legend>Action</legend>
      <div class="choices">
        ${choice("allow", "Allow")} ${choice("deny", "Deny")}
        ${rules ? choice("", `Keep ${count(rules.length, "HTTP rule")}`) : nothing}
      </div>
    </fieldset>
    ${rules ? html`<pre class="http-rules" tabindex="0">${JSON.stringify(rules, null, 2)}</pre>` : nothing}
    <label>Description <input name="description" maxlength="512" value=${before?.Description ?? ""} /></label>
  `;
}

/** @param {FormData} form */
const contentOf = (form) => ({ Action: String(form.get("action")), Description: String(form.get("description")) });

/** Opens the form for a new intention. */
export function openCreate(source = "", destination = "", action = "allow") {
  const ends = { SourceName: source, DestinationName: destination };
  /** @param {FormDialog} dialog */
  const isRefused = (dialog) =>
    ends.DestinationName !== "" && dialog.mayWrite("intention", ends.DestinationName) === false;
  /** @type {(dialog: FormDialog, label: string, end: keyof Ends, initial: string) => unknown} */
  const nameField = (dialog, label, end, initial) => {
    /** @param {Event} event */
    const onInput = (event) => {
      ends[end] = valueOf(event).trim();
      dialog.requestUpdate();
    };
    return html`<label>
        ${label}
        <input
          required
          autocomplete="off"
          placeholder="A service, or * for all"
          title="The name of a service without a slash, or * alone"
          pattern=${NAME_PATTERN}
          list=${end}
          value=${initial}
          @input=${onInput}
        />
      </label>
      ${suggestions(dialog, end, ends[end])}`;
  };
  openDialog({
    title: "New intention",
    action: "Create",
    isRefused,
    content: (dialog) => html`
      ${nameField(dialog, "Source (the caller)", "SourceName", source)}
      ${nameField(dialog, "Destination", "DestinationName", destination)} ${actionFields(action)}
      ${isRefused(dialog) ? readOnlyNote(intentionRule(ends.DestinationName, "write")) : nothing}
    `,
    async submit(form) {
      if (await read(ends)) throw new Error(`The intention ${titleOf(ends)} exists already. Edit that one instead.`);
      // Unlike PUT, this request never replaces an intention.
      const body = JSON.stringify({ ...ends, ...contentOf(form) });
      await write({ path: "connect/intentions", method: "POST", body, needs: exact(ends).needs });
      return `Created ${titleOf(ends)}`;
    },
  });
}

/** @param {Intention} intention */
export function openEdit(intention) {
  const { ID, Meta, Permissions, SourceName, DestinationName } = intention;
  const { needs } = exact(intention);
  // The API takes "default/web" for the service web, so a change would affect another intention.
  const hasSlash = (SourceName + DestinationName).includes("/");
  const refusal = () =>
    hasSlash
      ? html`<p class="muted">To change an intention with a slash in a name, use <code>consul config write</code>.</p>`
      : readOnlyNote(needs);
  /** @param {FormDialog} dialog */
  const isRefused = (dialog) => hasSlash || dialog.mayWrite("intention", DestinationName) === false;
  openDialog({
    title: titleOf(intention),
    action: "Save",
    isRefused,
    content(dialog) {
      const onDelete = () => {
        dialog.querySelector("dialog")?.close();
        openDelete(intention);
      };
      const remove = html`<div><button type="button" class="small" @click=${onDelete}>Delete…</button></div>`;
      return html`
        <fieldset class="stack" ?disabled=${isRefused(dialog)}>
          ${actionFields(intention.Action ?? "", intention)}
        </fieldset>
        ${isRefused(dialog) ? refusal() : remove}
      `;
    },
    async submit(form) {
      await requireUnchanged(intention);
      const content = contentOf(form);
      if (ID) {
        // A write by the names would remove the ID and the metadata.
        const body = JSON.stringify({ SourceName, DestinationName, Meta, ...content });
        await write({ path: `connect/intentions/${encodeURIComponent(ID)}`, body, needs });
      } else {
        await write({
          ...exact(intention),
          body: JSON.stringify(content.Action ? content : { ...content, Permissions }),
        });
      }
      return `Saved ${titleOf(intention)}`;
    },
  });
}

/** @param {Intention} intention */
function openDelete(intention) {
  const { SourceName, DestinationName } = intention;
  openDialog({
    title: `Delete ${titleOf(intention)}`,
    action: "Delete",
    destructive: true,
    content(dialog) {
      /** @type {Intention[] | undefined} */
      const all = dialog.watch(applyingTo(DestinationName)).data;
      if (!all) return nothing;
      const others = all.filter(
        (other) => !sameName(other.SourceName, SourceName) || !sameName(other.DestinationName, DestinationName),
      );
      const next = deciding(others, SourceName, DestinationName);
      // With the source *, a caller may have an intention of its own for all destinations.
      const calls = SourceName === "*" ? "calls that no other intention names" : "these calls";
      return next
        ? html`<p>Afterwards, <strong>${titleOf(next)}</strong> ${allows(next) ? "allows" : "denies"} ${calls}.</p>`
        : html`<p>Afterwards, the default policy decides about ${calls}.</p>`;
    },
    async submit() {
      await requireUnchanged(intention);
      await write({ ...exact(intention), method: "DELETE" });
      return `Deleted ${titleOf(intention)}`;
    },
  });
}
