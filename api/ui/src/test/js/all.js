// Runs all browser tests in one process. Those with large data come last, because it would slow down the others.
import { after, before, describe } from "node:test";
import { accessControlTests } from "./access-control.js";
import { activityTests } from "./activity.js";
import { agentlessTests } from "./agentless.js";
import { agreementTests } from "./agreement.js";
import { clusterTests } from "./cluster.js";
import { concurrentChangeTests } from "./concurrent-changes.js";
import { folderTests } from "./folders.js";
import { healthTests } from "./health.js";
import { identityTests } from "./identity.js";
import { historyTests } from "./history.js";
import { instanceTests } from "./instances.js";
import { keyDetailTests } from "./key-details.js";
import { keyEditorTests } from "./key-editor.js";
import { keyTests } from "./keys.js";
import { onCallTests } from "./on-call.js";
import { operatorTests } from "./operator.js";
import { outageTests } from "./outage.js";
import { scaleTests } from "./scale.js";
import { shellTests } from "./shell.js";
import { start, stop } from "./support/fixture.js";
import { typingTests } from "./typing.js";

describe("web interface", () => {
  before(start);
  after(stop);
  describe("on call", onCallTests);
  if (process.env.SMOKE_TEST) return;
  describe("activity", activityTests);
  describe("health", healthTests);
  describe("instances and nodes", instanceTests);
  describe("keys", keyTests);
  describe("history", historyTests);
  describe("folders", folderTests);
  describe("TTL, health and locks of keys", keyDetailTests);
  describe("editor of a key", keyEditorTests);
  describe("typing", typingTests);
  describe("concurrent changes", concurrentChangeTests);
  describe("access control", accessControlTests);
  describe("service identity", identityTests);
  describe("cluster", clusterTests);
  describe("operator", operatorTests);
  describe("outage", outageTests);
  describe("every page", shellTests);
  describe("agreement", agreementTests); // restores a snapshot
  describe("agentless", agentlessTests); // leaves the virtual node behind
  describe("scale", scaleTests);
});
