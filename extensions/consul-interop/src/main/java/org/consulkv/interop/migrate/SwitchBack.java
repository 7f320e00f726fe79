package org.consulkv.interop.migrate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.List;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.net.AddressFormat;
import org.consulkv.protocol.json.JsonObject;

/// Replaces our servers by those of Consul, which run outside the pool until they have the state.
///
/// Threading: confined to one thread.
///
/// @param limit for each wait
/// @param force whether keys may lose their TTLs and health checks
record SwitchBack(
    NewServers ours, List<OldServer> old, Terminal terminal, Duration limit, boolean force) {
  /// Changes nothing.
  ///
  /// @throws CommandError if the switch must not start
  void check() throws IOException {
    JsonObject status = ours.status();
    var checks = new SwitchChecks(old, ours.api(), status);
    checks.require(!status.text("Mode").equals("standby"), "the consul-kv servers are in standby");
    checks.require(
        status.objects("ConsulServers").isEmpty(),
        "Consul servers are in the pool; start them with another gossip key");
    List<String> named = old.stream().map(OldServer::name).toList();
    for (JsonObject member : Requests.objects(leader().api().get("/v1/agent/members"))) {
      checks.require(
          member.number("Status") != 1 || named.contains(member.text("Name")),
          "-from lacks " + member.text("Name") + ", which is in the pool of Consul's servers");
    }
    checks.pass();
    try (FileChannel file = TemporaryFile.open()) {
      String omitted = export(file);
      if (!omitted.isEmpty()) {
        terminal.error("Warning: the snapshot omits " + omitted);
      }
    }
  }

  /// Saves the state for the oldest release among Consul's servers, and returns what it omits.
  private String export(FileChannel file) throws IOException {
    int minor = old.stream().mapToInt(OldServer::minorRelease).min().orElseThrow();
    return Requests.download(
        ours.api()
            .get("/v1/snapshot")
            .param("format", "consul-1." + minor + "-detached")
            .param("force", String.valueOf(force)),
        file);
  }

  private OldServer leader() {
    return new OldCluster(old, limit).leader();
  }

  /// @param token of the restored state
  void move(String token) throws IOException {
    JsonObject self = Requests.object(ours.api().get("/v1/agent/self")).object("Member");
    String entry = AddressFormat.hostPort(self.text("Addr"), (int) self.number("Port"));
    boolean encrypted = old.getFirst().settings().isTrue("GossipEncrypted");
    List<String> keys =
        encrypted ? Requests.keyring(ours.api(), limit).object("PrimaryKeys").names() : List.of();
    List<JsonObject> servers = ours.status().objects("Servers");
    Client leader = leader().api();
    terminal.print(
        "If this command exits before it prints \"Restored\", run it again, or resume with PUT "
            + NewServers.PATH
            + "?mode=serving.");
    long pausedNanos = System.nanoTime();
    ours.setMode("paused", limit);
    try (FileChannel file = TemporaryFile.open()) {
      String _ = export(file);
      Requests.upload(leader.put("/v1/snapshot"), file);
    }
    terminal.print(
        "Restored the state in Consul. If this command exits early, finish as the page \"Migration"
            + " reference\" says under \"Roll back a switch\".");
    Client consul = token.isEmpty() ? leader : leader.withToken(token);
    for (String key : keys) {
      Requests.changeKey(consul, "POST", key, limit);
      Requests.changeKey(consul, "PUT", key, limit);
    }
    for (OldServer server : old) {
      Client api = token.isEmpty() ? server.api() : server.api().withToken(token);
      api.put("/v1/agent/join/" + entry).sendOk().close();
    }
    terminal.print("Switched back: pause=" + Requests.since(pausedNanos));
    ours.api().delete(NewServers.PATH).sendOk().close();
    for (JsonObject server : servers) {
      JsonObject node = new JsonObject().put("Node", server.text("Node"));
      consul.put("/v1/catalog/deregister").jsonBody(node).sendOk().close();
    }
    terminal.print("The consul-kv servers leave the pool and stop");
    terminal.print(
        "Set retry_join to the Consul servers on all agents before any of them restarts.");
  }
}
