// The checks of a key, and the dialogs that attach and remove them.
import { html, nothing } from "lit";
import { repeat } from "lit/directives/repeat.js";
import { openDialog } from "../components/dialog.js";
import { elapsed, loaded, readOnlyNote, valueOf } from "../components/widgets.js";
import { ApiError, rule, write } from "../core/api.js";
import { matches, shortDuration } from "../core/format.js";
import { isVirtual, nodeLabel, nodeNamed } from "../core/nodes.js";
import { link, route } from "../core/router.js";
import { agent } from "../core/state.js";
import { View } from "../core/view.js";
import { checkCard } from "../health/check-cards.js";
import { worstFirst } from "../health/health.js";
import { CheckAdoption, bindingOf, healthRequest } from "./bindings.js";
import { transact } from "./bulk.js";
import { durationField } from "./expiry.js";
import { SeenKey } from "./seen-key.js";

/** @import { FormDialog } from "../components/dialog.js" */
/** @import { Binding, Health, KeyCheck } from "./bindings.js" */

const SUGGESTIONS = 100;

/** The kinds of own checks, by their field in a definition. @type {Record<string, string[]>} */
const OWN_KINDS = {
  HTTP: ["HTTP request", "URL", "http://{value}/health"],
  TCP: ["TCP connection", "Host and port", "{value}"],
  GRPC: ["gRPC health check", "Host and port", "{value}"],
  TTL: ["Heartbeats"],
};

class KeyHealth extends View {
  key = "";
  /** The ModifyIndex of the key. */
  index = 0;

  render() {
    const writable = this.mayWrite("key", this.key);
    const live = this.watch(healthRequest(this.key));
    return loaded(live, (/** @type {Health[]} */ [health]) => {
      const attach = writable
        ? html`<button class="primary" @click=${() => openAttach(this.#seen(health))}>Attach a check</button>`
        : writable === false
          ? readOnlyNote(rule("key", this.key, "write"))
          : nothing;
      if (health.Checks.length > 0 || health.Filtered) return this.#checks(health, writable, attach);
      return html`<div class="card empty">
        <strong>This key has no checks</strong>
        <p>With checks, clients that ask for passing keys see it only while all of them pass.</p>
        ${attach}
      </div>`;
    });
  }

  /** @param {Health} Health */
  #seen(Health) {
    return new SeenKey({ Key: this.key, ModifyIndex: this.index, Health }, "checks");
  }

  /**
   * @param {Health} health
   * @param {boolean | undefined} writable
   * @param {unknown} attach
   */
  #checks(health, writable, attach) {
    const { Status, Starting, Since, DeleteAfter, Filtered, Checks } = health;
    const cards = repeat(
      worstFirst(Checks),
      (check) => `${check.Role} ${check.Node} ${check.CheckID}`,
      (check) => card(check, writable && !Filtered ? () => openRemove(this.#seen(health), check) : undefined),
    );
    return html`
      <div class="row">
        <p class="grow">
          Clients that ask for passing keys ${Status === "passing" ? "see" : html`<strong>do not see</strong>`} this
          key.
          ${Since ? html`It has been ${Status === "warning" ? "in warning" : Starting ? "starting" : Status} for ${elapsed(Since)}.` : nothing}
          ${DeleteAfter ? `It is deleted if it stays critical for ${shortDuration(DeleteAfter)}.` : nothing}
        </p>
        ${writable && Filtered ? html`<button @click=${() => openRemoveAll(this.key)}>Remove all checks</button>` : attach}
      </div>
      ${Filtered ? html`<p class="notice">Your token may not see all checks of this key, or not their definition.</p>` : nothing}
      ${Checks.length > 0 ? html`<div class="card flush">${cards}</div>` : nothing}
    `;
  }
}
customElements.define("key-health", KeyHealth);

/** @param {KeyCheck} check */
const nameOf = ({ Role, Type, Target, CheckID, Node }) =>
  Role !== "own" ? CheckID || nodeLabel(Node) : Type === "ttl" ? "Heartbeats" : `${Type.toUpperCase()} ${Target ?? ""}`;

/** @param {string} node */
const placeOf = (node) =>
  isVirtual(node)
    ? html`an instance with <a href=${link("nodes", node)}>${nodeLabel(node)}</a>`
    : html`<a href="${link("nodes", node)}?tab=checks">${node}</a>`;

/**
 * @param {KeyCheck} check
 * @param {(() => void) | undefined} remove undefined if the user may not
 */
function card(check, remove) {
  const { Role, Node, Definition } = check;
  const Name = nameOf(check);
  const detailed = /** @type {import("../health/types.js").DetailedCheck} */ ({
    ...check,
    Name,
    ServiceName: "",
    Notes: Definition?.Notes ?? "",
  });
  if (Role === "inherited" && check.Status === "passing")
    return checkCard(detailed, `inherited from ${nodeLabel(Node)}`);
  const origin = { own: "Own check on", named: "Check on", inherited: "Inherited from" }[Role];
  const place = check.ProbeFrom ? "the servers" : placeOf(Node);
  const title = Node || check.ProbeFrom ? html`${origin} ${place}` : "Own check";
  const footer = html`<div class="row">
    <p class="grow muted">
      ${title}${Definition?.TTL ? `. It needs a heartbeat every ${shortDuration(Definition.TTL)}.` : nothing}
    </p>
    ${remove && Role !== "inherited" ? html`<button class="small" aria-label="Remove ${Name}" @click=${remove}>Remove</button>` : nothing}
  </div>`;
  return checkCard(detailed, "", footer);
}

/**
 * Changes a part of the binding. Checks change no ModifyIndex, so they are compared just before the write.
 * @param {SeenKey} seen
 * @param {CheckAdoption} adoption
 * @param {(binding: Binding) => Binding} change
 */
async function rebind(seen, adoption, change) {
  const { Key, ModifyIndex, Health } = await seen.reread();
  const binding = await adoption.writable(Key, change(bindingOf({ Key, Health }) ?? {}));
  const prober = `${rule("node", "_agentless", "write")} # or this agent's node, if it probes`;
  const needs = [
    rule("key", Key, "write"),
    ...(binding.Check ? [prober] : []),
    ...(binding.Checks ?? []).flatMap(({ Node, CheckID }) => [
      rule("node", Node, "read"),
      `${rule("service", "SERVICE", "read")} # of ${JSON.stringify(CheckID)}`,
    ]),
  ].join("\n");
  try {
    await transact([
      { Verb: "check-index", Key, Index: ModifyIndex },
      { Verb: "bind", Key, Binding: binding.Check || binding.Checks?.length ? binding : {} },
    ]);
  } catch (error) {
    if (error instanceof ApiError) error.needs = needs;
    throw error;
  }
}

/** @param {SeenKey} seen */
const ownCheck = ({ entry }) => entry.Health?.Checks.find(({ Role }) => Role === "own");

/** @param {SeenKey} seen */
function openAttach(seen) {
  const adoption = new CheckAdoption();
  const ownKinds = route.datacenter === agent.datacenter ? Object.keys(OWN_KINDS) : [];
  const choice = { kind: ownCheck(seen) || ownKinds.length === 0 ? "" : "HTTP", node: "" };
  /** @param {FormDialog} dialog */
  const content = (dialog) => {
    const own = ownCheck(seen);
    /** @param {"kind" | "node"} name */
    const onInput = (name) => (/** @type {Event} */ event) => {
      choice[name] = valueOf(event);
      dialog.requestUpdate();
    };
    return html`
      <label>
        Kind
        <select @change=${onInput("kind")}>
          ${ownKinds.map((kind) => html`<option value=${kind} .selected=${kind === choice.kind}>${OWN_KINDS[kind][0]}</option>`)}
          <option value="" .selected=${!choice.kind}>Existing check of a node or service</option>
        </select>
      </label>
      ${choice.kind ? ownFields(choice.kind) : namedFields(dialog, choice.node, onInput("node"))}
      ${durationField("Delete the key if it stays critical for", "deleteAfter", { value: seen.entry.Health?.DeleteAfter, placeholder: "Never" })}
      ${choice.kind && own ? html`<p class="notice warning">This replaces the key's own check: ${nameOf(own)}</p>` : nothing}
      ${adoption.field()}
    `;
  };
  openDialog({
    title: `Attach a check to ${seen.entry.Key}`,
    action: "Attach",
    content,
    async submit(form) {
      const { kind } = choice;
      const text = (/** @type {string} */ name) => String(form.get(name) ?? "").trim() || undefined;
      const Check = kind === "TTL" ? { TTL: text("ttl") } : { [kind]: text("target"), Interval: text("interval") };
      const ProbeFrom = text("probeFrom");
      const named = { Node: nodeNamed(text("node") ?? ""), CheckID: text("check") ?? "" };
      await rebind(seen, adoption, (binding) => ({
        ...binding,
        ...(kind ? { Check, ProbeFrom, CheckNode: undefined } : { Checks: [...(binding.Checks ?? []), named] }),
        DeleteAfter: text("deleteAfter"),
      }));
      return "Attached the check";
    },
  });
}

/** @param {string} kind */
function ownFields(kind) {
  const [, label, example] = OWN_KINDS[kind];
  if (kind === "TTL")
    return html`${durationField("Critical without a heartbeat for", "ttl", { value: "30s" })}
      <p class="muted">The key is critical until the first <code>consul kv heartbeat</code>.</p>`;
  return html`
    <label>${label} <input name="target" placeholder=${example} autocomplete="off" required /></label>
    ${durationField("Interval", "interval", { value: "10s" })}
    <label class="check"><input type="checkbox" name="probeFrom" value="servers" />Probe from the servers</label>
    <p class="muted">Otherwise the agent that serves this page probes, unless it has <code>agentless.enabled</code>.</p>
    <p class="muted">The key is critical until its first result.</p>
    <p class="muted"><code>{value}</code> stands for the address that the key holds.</p>
  `;
}

/**
 * @param {FormDialog} dialog
 * @param {string} node as typed so far
 * @param {(event: Event) => void} onNode
 */
function namedFields(dialog, node, onNode) {
  /** @type {string[]} */
  const nodes =
    dialog
      .watch({ path: "catalog/nodes", pollMillis: 60_000 })
      .data?.map((/** @type {any} */ { Node }) => nodeLabel(Node)) ?? [];
  /** @type {{ CheckID: string, Name: string }[]} */
  const checks =
    (nodes.includes(node) &&
      dialog.watch({ path: `health/node/${encodeURIComponent(nodeNamed(node))}`, pollMillis: 60_000 }).data) ||
    [];
  return html`
    <label>Node <input name="node" list="check-nodes" autocomplete="off" required @input=${onNode} /></label>
    <label>Check ID <input name="check" list="check-ids" autocomplete="off" required /></label>
    <datalist id="check-nodes">
      ${nodes
        .filter((name) => matches(node, [name]))
        .slice(0, SUGGESTIONS)
        .map((name) => html`<option value=${name}></option>`)}
    </datalist>
    <datalist id="check-ids">
      ${checks.slice(0, SUGGESTIONS).map(({ CheckID, Name }) => html`<option value=${CheckID}>${Name}</option>`)}
    </datalist>
  `;
}

/**
 * @param {SeenKey} seen
 * @param {KeyCheck} check
 */
function openRemove(seen, check) {
  const adoption = new CheckAdoption();
  const name = () => nameOf((check.Role === "own" && ownCheck(seen)) || check);
  openDialog({
    title: `Remove a check from ${seen.entry.Key}`,
    action: "Remove",
    destructive: true,
    content: () =>
      html`<p><strong>${name()}</strong> stops counting for this key. A key without checks is passing.</p>
        ${adoption.field()}`,
    async submit() {
      await rebind(seen, adoption, (binding) =>
        check.Role === "own"
          ? { ...binding, Check: undefined, ProbeFrom: undefined }
          : {
              ...binding,
              Checks: binding.Checks?.filter(({ Node, CheckID }) => Node !== check.Node || CheckID !== check.CheckID),
            },
      );
      return "Removed the check";
    },
  });
}

/** @param {string} key */
function openRemoveAll(key) {
  openDialog({
    title: `Remove all checks from ${key}`,
    action: "Remove",
    destructive: true,
    content: () => html`<p>This includes the checks that you cannot see. A key without checks is passing.</p>`,
    async submit() {
      await write({ ...healthRequest(key), method: "DELETE", needs: rule("key", key, "write") });
      return "Removed all checks";
    },
  });
}
