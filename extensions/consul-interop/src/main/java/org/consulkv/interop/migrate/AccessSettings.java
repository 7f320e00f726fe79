package org.consulkv.interop.migrate;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// The settings that decide what a token may do, and that no snapshot has.
///
/// @param policy `acl.default_policy`; empty without ACLs
record AccessSettings(String datacenter, String policy, boolean restrictsKeyLists) {
  static final String POLICY_KEY = "acl.enabled or acl.default_policy";
  static final String KEY_LIST_KEY = "acl.enable_key_list_policy";

  private static final String DENY = "deny";
  private static final String RULES_OF_ANONYMOUS =
      "/v1/internal/ui/token-rules/00000000-0000-0000-0000-000000000002";

  /// Reads one agent's configuration.
  ///
  /// @param self its `/v1/agent/self`
  static AccessSettings of(JsonObject self) {
    JsonObject config = self.object("DebugConfig");
    // Later releases of Consul group these settings.
    JsonObject acl = config.has("ACLDefaultPolicy") ? config : config.object("ACLResolverSettings");
    boolean enabled = config.isTrue("ACLsEnabled");
    if (enabled && !acl.has("ACLDefaultPolicy")) {
      throw new CommandError(
          self.object("Config").text("NodeName") + " does not report its ACL settings");
    }
    return new AccessSettings(
        self.object("Config").text("Datacenter"),
        enabled ? acl.text("ACLDefaultPolicy") : "",
        enabled && config.isTrue("ACLEnableKeyListPolicy"));
  }

  /// Reads the settings of a cluster with ACLs. A client agent's own default policy may differ from
  /// that of the servers, which protects the data.
  static AccessSettings ofCluster(Client api) {
    JsonObject self = Requests.object(api.get("/v1/agent/self"));
    AccessSettings own = of(self);
    return self.object("Config").isTrue("Server")
        ? own
        : new AccessSettings(own.datacenter, policyOfServers(api), own.restrictsKeyLists);
  }

  /// Only consul-kv reports it. Consul shows it in a read that anonymous tokens have no rule for.
  private static String policyOfServers(Client api) {
    try (Response rules = api.get(RULES_OF_ANONYMOUS).send()) {
      if (rules.status() == 200) {
        return rules.object().text("DefaultPolicy");
      }
    }
    try (Response read =
        api.withToken("anonymous")
            .get("/v1/operator/autopilot/configuration")
            .sendExpecting(200, 403)) {
      return read.status() == 403 ? DENY : "allow";
    }
  }

  /// Describes each setting with which a copy of this cluster's data may be less protected.
  List<String> lostIn(AccessSettings copy) {
    List<String> lost = new ArrayList<>();
    if (copy.policy.isEmpty() || (policy.equals(DENY) && !copy.policy.equals(DENY))) {
      lost.add(differs(POLICY_KEY, policy, copy.policy));
    }
    if (restrictsKeyLists && !copy.restrictsKeyLists) {
      lost.add(differs(KEY_LIST_KEY, true, false));
    }
    // Policies and identities can be limited to datacenters.
    if (!datacenter.equals(copy.datacenter)) {
      lost.add(differs("datacenter", datacenter, copy.datacenter));
    }
    return lost;
  }

  private static String differs(String key, Object old, Object next) {
    return key
        + " differs: \""
        + old
        + "\" in the old cluster; \""
        + next
        + "\" in the new one. Give the new agents the old value, or the copy is less protected";
  }
}
