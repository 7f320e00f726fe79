// Types of the catalog's responses. Browsers do not load this file.

/** @import { Status } from "../components/widgets.js" */

/**
 * @typedef {object} Check
 * @property {string} Node
 * @property {string} CheckID
 * @property {string} Name
 * @property {string} Status
 * @property {string} Output
 * @property {string} Notes
 * @property {string} ServiceName
 * @property {string} [ServiceID]
 */

/** @typedef {Check & { Since?: string, OutputShortened?: boolean }} Failure */

/** @typedef {Record<string, string> | null} Meta */
/** @typedef {{ Region: string, Zone: string }} Locality */
/** @typedef {{ ID: string, Node: string, Address: string, Meta: Meta, Locality?: Locality }} Node */
/** @typedef {Node & { Services: Service[] | null }} NodeDetails */
/** @typedef {{ Node: Node, Service: Service, Checks: DetailedCheck[] }} Instance */
/** @typedef {Instance & { Sidecars: Service[], State: Status | "maintenance" }} InstanceRow */

/**
 * @typedef {object} Service
 * @property {string} ID
 * @property {string} Service
 * @property {string} [Kind]
 * @property {string} Address
 * @property {number} Port
 * @property {{ Name: string, Port: number, Default: boolean }[]} [Ports]
 * @property {Locality} [Locality]
 * @property {string[]} [Tags]
 * @property {Meta} Meta
 * @property {{ DestinationServiceName?: string, DestinationServiceID?: string, Upstreams?: Upstream[] }} [Proxy]
 */

/** @typedef {{ DestinationName: string, DestinationType?: string, Datacenter?: string, LocalBindPort?: number }} Upstream */
/** @typedef {{ Time?: string, Status: string, Output: string }} StatusChange */
/** @typedef {"HTTP" | "TCP" | "UDP" | "GRPC" | "H2PING" | "OSService" | "AliasService" | "AliasNode"} TargetField */
/** @typedef {{ [name in TargetField | "Interval" | "Timeout"]?: string } & { ScriptArgs?: string[] }} Definition */

/**
 * The further fields of a check in the responses to `?details`.
 * @typedef {object} CheckDetails
 * @property {string} Type
 * @property {string} [Interval]
 * @property {string} [Timeout]
 * @property {Definition} [Definition]
 * @property {string} [Since]
 * @property {StatusChange[] | null} Changes
 * @property {number} ChangeCount
 * @property {boolean} Flapping
 */
/** @typedef {Check & CheckDetails} DetailedCheck */

export {};
