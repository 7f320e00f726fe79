package org.consulkv.interop.migrate;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.cli.client.Client;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.json.JsonObject;

/// A server of HashiCorp Consul, as it described itself when the command started.
///
/// @param self its `/v1/agent/self`
record OldServer(Client api, JsonObject self) {
  private static final Pattern RELEASE = Pattern.compile("v?1\\.([0-9]{1,2})\\.");
  private static final Pattern VOTER = Pattern.compile("Suffrage:Voter ID:(\\S+)");

  /// A server's own view of Raft, which needs no leader.
  ///
  /// @param voters their ids
  record Raft(
      boolean leads,
      long term,
      long lastTerm,
      long committed,
      boolean applied,
      List<String> voters) {
    int quorum() {
      return voters.size() / 2 + 1;
    }
  }

  static OldServer at(Client api) {
    var server = new OldServer(api, Requests.object(api.get("/v1/agent/self")));
    if (!server.self.object("Config").isTrue("Server")) {
      throw new CommandError(server.name() + " is a client agent; name the Consul servers");
    }
    return server;
  }

  String name() {
    return self.object("Config").text("NodeName");
  }

  String id() {
    return self.object("Config").text("NodeID");
  }

  String address() {
    return self.object("Member").text("Addr");
  }

  /// The minor number of its release 1.x; later releases count as 1.99.
  int minorRelease() {
    Matcher release = RELEASE.matcher(self.object("Config").text("Version"));
    return release.lookingAt() ? Integer.parseInt(release.group(1)) : 99;
  }

  Raft raft() {
    JsonObject raft = Requests.object(api.get("/v1/agent/self")).object("Stats").object("raft");
    long committed = number(raft, "commit_index");
    return new Raft(
        raft.text("state").equals("Leader"),
        number(raft, "term"),
        number(raft, "last_log_term"),
        committed,
        number(raft, "applied_index") >= committed && number(raft, "fsm_pending") == 0,
        VOTER.matcher(raft.text("latest_configuration")).results().map(it -> it.group(1)).toList());
  }

  private long number(JsonObject raft, String field) {
    if (!raft.text(field).matches("[0-9]{1,18}")) {
      throw new CommandError(name() + " does not report its " + field);
    }
    return Long.parseLong(raft.text(field));
  }

  /// Its settings, under the names that our servers report.
  JsonObject settings() {
    JsonObject config = self.object("DebugConfig");
    // Later releases group these settings.
    JsonObject tls = config.has("CertFile") ? config : config.object("TLS").object("InternalRPC");
    if (!tls.has("CertFile")) {
      throw new CommandError(name() + " does not report its TLS settings");
    }
    AccessSettings access = AccessSettings.of(self);
    String datacenter = access.datacenter();
    String primary = config.text("PrimaryDatacenter");
    return new JsonObject()
        .put("Datacenter", datacenter)
        .put("PrimaryDatacenter", primary.isEmpty() ? datacenter : primary)
        .put("ACLPolicy", access.policy())
        .put("KeyListPolicy", access.restrictsKeyLists())
        .put(
            "GossipEncrypted",
            self.object("Stats").object("serf_lan").text("encrypted").equals("true"))
        .put("Certificate", !tls.text("CertFile").isEmpty())
        .put("VerifyIncoming", tls.isTrue("VerifyIncoming") || tls.isTrue("VerifyIncomingRPC"))
        .put("AutoEncrypt", config.isTrue("AutoEncryptAllowTLS"))
        .put("Connect", config.isTrue("ConnectEnabled"));
  }

  /// Whether it says that `peering.enabled` is off, in which case it refuses to list peerings.
  boolean disablesPeering() {
    return Boolean.FALSE.equals(self.object("DebugConfig").get("PeeringEnabled"));
  }

  boolean offersGrpc() {
    JsonObject tags = self.object("Member").object("Tags");
    return tags.has("grpc_port") || tags.has("grpc_tls_port");
  }

  boolean usesAutoConfig() {
    return self.object("DebugConfig").object("AutoConfig").object("Authorizer").isTrue("Enabled");
  }
}
