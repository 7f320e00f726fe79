// One instance of a service. The page of the service shows it if the address names a node and an ID.
import { html, nothing } from "lit";
import { copyButton } from "../components/copy.js";
import { badge, facts, heading, tags } from "../components/widgets.js";
import { isVirtual } from "../core/nodes.js";
import { link } from "../core/router.js";
import { agentlessNotice, deregisterButton, nodeLink } from "./agentless.js";
import { checkCards } from "./check-cards.js";
import { isMaintenance } from "./checks.js";
import { addressOf } from "./health.js";
import { isAvailable, placeIn } from "./instances.js";
import { instanceLink } from "./links.js";
import { maintenanceButton, maintenanceNotice } from "./maintenance.js";
import { isPublication } from "./publication.js";
import { rolloutNotices, runningVersion } from "./rollout.js";

/** @import { DetailedCheck, InstanceRow, Service } from "./types.js" */

/** @param {string} service */
export const instanceCrumbs = (service) =>
  html`<a href=${link("services")}>Services</a><a href=${link("services", service)}>${service}</a>`;

/**
 * @param {import("../core/view.js").View} view
 * @param {InstanceRow} row
 * @param {InstanceRow[]} all the instances of its service
 */
export function instancePage(view, row, all) {
  const { Node, Service, Checks } = row;
  const maintenance = Checks.filter(isMaintenance);
  const isLast = isAvailable(row) && all.filter(isAvailable).length === 1;
  const isAgentless = isVirtual(Node.Node, Node.Address);
  const warning = isLast && `This is the last available instance of ${Service.Service}.`;
  const isOn = maintenance.some((check) => check.ServiceID === Service.ID);
  const actions = [
    maintenanceButton(view, { node: Node.Node, service: Service, isOn, warning }),
    isAgentless ? deregisterButton(view, Service, warning) : nothing,
  ];
  const address = addressOf(Service, Node.Address);
  return html`
    ${heading(html`${Service.ID} ${badge(row.State)}`, { above: instanceCrumbs(Service.Service), actions })}
    ${maintenance.map((check) => maintenanceNotice(check, ownerOf(check, row)))}
    ${isAgentless ? agentlessNotice(explanation(row)) : nothing} ${rolloutNotices([row])}
    <div class="card stack">
      ${facts({
        Node: nodeLink(Node.Node, Node.Address),
        Address: html`<code>${address}</code> ${copyButton("address", address)}`,
        Ports: Service.Ports
          ? tags(
              Service.Ports.map(({ Name, Port }) => `${Name}: ${Port}`),
              Infinity,
            )
          : "",
        Locality: locality(Service.Locality ?? Node.Locality),
        Kind: Service.Kind,
        Configuration: runningVersion(row),
        Tags: Service.Tags?.length ? tags(Service.Tags, Infinity) : "",
        Metadata: metadata(Service.Meta),
      })}
      ${row.Sidecars.map((sidecar) => sidecarFacts(sidecar, row))}
    </div>
    <h2>Checks</h2>
    ${checkCards(Checks.filter(isHealthCheck), placeIn(row))}
  `;
}

/** @param {DetailedCheck} check */
const isHealthCheck = (check) =>
  !isMaintenance(check) && !isPublication(check) && !check.CheckID.startsWith("_implicit:");

/** @param {InstanceRow} row of an agentless instance */
const explanation = ({ Checks }) =>
  `This instance is registered with the cluster instead of an agent. ${
    !Checks.some(isHealthCheck)
      ? "It has no checks of its own, so an implicit check applies."
      : "The leader runs its checks, and any agent can pass on its heartbeats."
  }`;

/** @param {import("./types.js").Locality} [place] */
export const locality = (place) => [place?.Region, place?.Zone].filter(Boolean).join(", ");

/** @param {import("./types.js").Meta} meta */
export function metadata(meta) {
  const entries = Object.entries(meta ?? {}).filter(([, value]) => value !== "");
  const labels = entries.map((entry) => entry.join("="));
  return labels.length > 0 ? tags(labels, Infinity) : "";
}

/**
 * @param {DetailedCheck} check
 * @param {InstanceRow} row
 */
function ownerOf({ Node, ServiceID, ServiceName }, row) {
  if (!ServiceID) return html`Its node <a href=${link("nodes", Node)}>${Node}</a>`;
  if (ServiceID === row.Service.ID) return "This instance";
  return html`Its sidecar <a href=${instanceLink(ServiceName, Node, ServiceID)}>${ServiceID}</a>`;
}

/**
 * @param {Service} sidecar
 * @param {InstanceRow} row
 */
function sidecarFacts(sidecar, { Node }) {
  const upstreams = sidecar.Proxy?.Upstreams?.map(({ DestinationName: name, DestinationType, Datacenter, ...bind }) => {
    const isQuery = DestinationType === "prepared_query";
    const target = isQuery ? name : html`<a href=${link("services", name, Datacenter || undefined)}>${name}</a>`;
    return html`<span>${target}${bind.LocalBindPort ? html` <code>:${bind.LocalBindPort}</code>` : nothing}</span>`;
  });
  return html`<section class="sidecar" aria-label="Sidecar">
    ${facts({
      Sidecar: html`<a href=${instanceLink(sidecar.Service, Node.Node, sidecar.ID)}>${sidecar.ID}</a>`,
      Address: html`<code>${addressOf(sidecar, Node.Address)}</code>`,
      Upstreams: upstreams?.length ? html`<span class="upstreams">${upstreams}</span>` : "",
    })}
  </section>`;
}
