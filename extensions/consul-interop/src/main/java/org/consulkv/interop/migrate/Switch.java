package org.consulkv.interop.migrate;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import org.consulkv.base.file.TemporaryFile;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.command.Terminal;
import org.consulkv.cli.snapshot.ImportReport;
import org.consulkv.cli.snapshot.SnapshotFile;
import org.consulkv.interop.snapshot.ConsulImport;
import org.consulkv.interop.snapshot.ConversionReport;
import org.consulkv.process.CommandError;
import org.consulkv.protocol.http.PercentEncoding;
import org.consulkv.protocol.json.JsonObject;

/// Replaces the servers of Consul by ours (ADR 0602).
///
/// Threading: confined to one thread.
///
/// @param limit for each wait
record Switch(NewServers ours, Terminal terminal, Duration limit) {
  private static final int FAILED = 4;
  private static final int KEY_BYTES = 32;

  /// Changes nothing.
  ///
  /// @throws CommandError if the switch must not start
  OldCluster check(List<OldServer> old, boolean overwrite, boolean force) throws IOException {
    var cluster = new OldCluster(old, limit);
    JsonObject status = Requests.object(ours.api().get(NewServers.PATH).param("try-tls", ""));
    var checks = new SwitchChecks(old, ours.api(), status);
    checkMembers(old, cluster.leader(), status, checks);
    var features = new FeatureChecks(old, checks, terminal);
    features.releases(status);
    features.peerings(cluster.leader());
    for (JsonObject server : status.objects("Servers")) {
      String mode = server.object("State").text("Mode");
      if (!mode.isEmpty() && !mode.equals("standby")) {
        checks.refuse("the new servers must be in standby, but are " + mode, server.text("Node"));
      }
    }
    checks.require(
        overwrite || !Follower.hasData(ours.api()),
        "the new servers have keys or services; use -overwrite to replace their state");
    try (FileChannel file = TemporaryFile.open()) {
      String _ = Requests.download(cluster.leader().api().get("/v1/snapshot"), file);
      List<ConversionReport> reports = new ArrayList<>();
      var _ =
          SnapshotFile.read(
              Channels.newInputStream(file.position(0)),
              state -> reports.add(ConsulImport.preview(state)));
      ConversionReport report = reports.getFirst();
      new ImportReport(report.included(), report.omitted(), report.lostProtections())
          .print(terminal);
      features.objects(
          report.features(), Requests.objects(ours.api().get("/v1/internal/ui/agents")));
      for (String lost : report.lostProtections()) {
        checks.require(force, "a restore needs -force, because it omits " + lost);
      }
      // Running agents and proxies would no longer trust each other's certificates.
      for (String omitted : report.omitted().keySet()) {
        checks.require(
            !omitted.startsWith("certificate authority:"), "a restore omits the " + omitted);
      }
    }
    old.forEach(server -> warnOfLosses(cluster.leader().api(), server.name()));
    features.warnOfGrpc();
    checks.pass();
    return cluster;
  }

  private static void checkMembers(
      List<OldServer> old, OldServer leader, JsonObject status, SwitchChecks checks) {
    Set<String> servers = new HashSet<>();
    for (JsonObject server : status.objects("ConsulServers")) {
      servers.add(server.text("Node"));
      // Otherwise nothing would show when it has stopped.
      if (!server.isTrue("Reachable")) {
        checks.refuse(
            "the new servers cannot connect to Consul's",
            server.text("Node") + " at " + server.text("Address"));
      }
      if (!server.text("TLSError").isEmpty()) {
        checks.refuse(
            "TLS fails between the new servers and Consul's (" + server.text("TLSError") + ")",
            server.text("Node"));
      }
    }
    List<String> named = old.stream().map(OldServer::name).toList();
    checks.require(
        servers.containsAll(named),
        "the new servers are not in the pool of " + named + "; check retry_join and encrypt");
    Requests.object(leader.api().get("/v1/operator/raft/configuration"))
        .objects("Servers")
        .forEach(peer -> servers.add(peer.text("Node")));
    servers.stream()
        .filter(server -> !named.contains(server))
        .forEach(server -> checks.refuse("-from lacks servers", server));
    checks.require(
        leader.raft().voters().size() > 1,
        "Consul has one voter, which accepts writes until it stops; add a second server first");
  }

  private void warnOfLosses(Client api, String node) {
    String name = PercentEncoding.path(node);
    int sessions = Requests.objects(api.get("/v1/session/node/" + name)).size();
    long services =
        api.get("/v1/catalog/node/" + name).sendOk().json() instanceof JsonObject entry
            ? entry.object("Services").names().stream().filter(id -> !id.equals("consul")).count()
            : 0;
    if (sessions + services > 0) {
      terminal.error(
          String.format(
              Locale.ROOT,
              "Warning: %d sessions and %d services belong to the server %s, and end with it",
              sessions,
              services,
              node));
    }
  }

  /// Moves the state, and makes our servers visible.
  ///
  /// @param operator stops a server, or has it stopped
  void move(OldCluster old, Consumer<OldServer> operator, boolean force) throws IOException {
    Set<String> stopped = new HashSet<>();
    Consumer<OldServer> stop =
        server -> {
          operator.accept(server);
          Requests.await(
              limit,
              "for " + server.name() + " to stop",
              () -> !runningExcept(stopped).contains(server.name()));
          stopped.add(server.name());
          terminal.print("Stopped " + server.name());
        };
    terminal.print(
        "If this command exits before it prints \"Switched\", read Mode in GET "
            + NewServers.PATH
            + " of a new server. If it is serving, run the command again. If it is standby, send"
            + " PUT there with ?mode=standby, and start all Consul servers, which have all data.");
    rehearse(old, force);
    try (FileChannel file = TemporaryFile.open()) {
      old.stopFollowers(stop.andThen(_ -> ours.announceStopped()));
      // No agent uses our servers yet, so the copy need not wait for the proof that it is final.
      copy(old, file, force);
      if (!old.awaitFinalState(() -> runningExcept(stopped))) {
        copy(old, file, force);
      }
    }
    terminal.print("Consul has lost its quorum: pause=" + Requests.since(old.pausedNanos()));
    List<String> running = runningExcept(stopped);
    if (!running.stream().allMatch(old.leader().name()::equals) || !old.isUnchanged()) {
      throw new CommandError(
          "Consul may have accepted writes after the snapshot; running: " + running);
    }
    stop.accept(old.leader());
    ours.setMode("serving", limit);
    terminal.print("Switched: pause=" + Requests.since(old.pausedNanos()));
  }

  /// Runs the steps of our servers once while Consul still serves. If one fails, there is no pause,
  /// and otherwise the pause is shorter, because the JVM has compiled their code.
  private void rehearse(OldCluster old, boolean force) throws IOException {
    try (FileChannel own = TemporaryFile.open();
        FileChannel theirs = TemporaryFile.open()) {
      String _ = Requests.download(ours.api().get("/v1/snapshot"), own);
      String _ = Requests.download(old.leader().api().get("/v1/snapshot"), theirs);
      ours.restore(theirs, force);
      // Otherwise the next restore would need memory for two such states.
      ours.restore(own, false);
    }
    ours.setMode("standby", limit);
    terminal.print("Rehearsed the copy");
  }

  private void copy(OldCluster old, FileChannel file, boolean force) throws IOException {
    old.saveState(file);
    ours.restore(file, force);
    terminal.print("Copied the state: pause=" + Requests.since(old.pausedNanos()));
  }

  /// The names of Consul's servers that may run, except those that were seen to stop.
  ///
  /// @throws CommandError if one of these runs again, which could give Consul its quorum back
  private List<String> runningExcept(Set<String> stopped) {
    List<String> running = new ArrayList<>();
    for (JsonObject server : ours.status().objects("ConsulServers")) {
      String name = server.text("Node");
      if (stopped.contains(name) && server.isTrue("Reachable")) {
        throw new CommandError(name + " runs again, so Consul may have accepted further writes");
      } else if (!stopped.contains(name) && server.isTrue("Running")) {
        running.add(name);
      }
    }
    return running;
  }

  /// The steps after the switch, which may be repeated.
  ///
  /// @param pausedNanos when the pause began; empty if an earlier command has switched
  /// @return whether all agents have arrived
  boolean finish(boolean changeKey, OptionalLong pausedNanos) {
    terminal.print("If this command exits early from here on, run it again. Do not start Consul.");
    requireNoOldServer();
    ours.announceStopped();
    boolean arrived = new AgentArrivals(ours, terminal, pausedNanos).await(limit);
    Requests.await(
        limit,
        "for gossip to report Consul's servers as failed",
        () -> ours.status().objects("ConsulServers").isEmpty());
    for (JsonObject member : Requests.objects(ours.api().get("/v1/internal/ui/agents"))) {
      if (member.isTrue("Server")
          && member.isTrue("OfConsul")
          && member.number("Status") == FAILED) {
        String name = member.text("Name");
        ours.api().put("/v1/agent/force-leave/" + PercentEncoding.path(name)).sendOk().close();
        terminal.print("Removed " + name + " from the pool");
      }
    }
    JsonObject settings =
        ours.status().objects("Servers").getFirst().object("State").object("Settings");
    if (changeKey && settings.isTrue("GossipEncrypted")) {
      changeKey();
    } else {
      terminal.error(
          "Warning: no new gossip key keeps Consul's servers out. Disable their services, and move"
              + " their data directories away.");
    }
    terminal.print("Set retry_join to the new servers on all agents before any of them restarts.");
    return arrived;
  }

  private void requireNoOldServer() {
    List<String> running = ours.runningOldServers();
    if (!running.isEmpty()) {
      throw new CommandError(
          "Consul servers are alive in the pool: " + running + ". Stop them, and run this again");
    }
  }

  private void changeKey() {
    byte[] bytes = new byte[KEY_BYTES];
    new SecureRandom().nextBytes(bytes);
    String key = Base64.getEncoder().encodeToString(bytes);
    List<String> former = Requests.keyring(ours.api(), limit).object("Keys").names();
    Requests.changeKey(ours.api(), "POST", key, limit);
    requireNoOldServer(); // it would have received the key
    Requests.changeKey(ours.api(), "PUT", key, limit);
    former.forEach(one -> Requests.changeKey(ours.api(), "DELETE", one, limit));
    terminal.print(
        "Changed the gossip key. \"consul keyring -list\" prints it; put it into the setting"
            + " encrypt of all agents, except Consul's servers.");
  }
}
