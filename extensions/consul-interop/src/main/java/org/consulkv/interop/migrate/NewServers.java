package org.consulkv.interop.migrate;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.List;
import org.consulkv.cli.client.Client;
import org.consulkv.cli.client.Token;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.json.JsonObject;

/// The servers of consul-kv, through the API of one of them.
///
/// Threading: confined to one thread.
final class NewServers {
  static final String PATH = "/v1/operator/consul-clients";

  private final Token oldToken;
  private final Client configured;
  private Client api;

  NewServers(Client api, Token oldToken) {
    configured = api;
    this.oldToken = oldToken;
    this.api = withAcceptedToken(api, oldToken);
  }

  /// A restore replaces the tokens of these servers by those in the snapshot.
  static Client withAcceptedToken(Client client, Token oldToken) {
    try (Response response = client.get("/v1/acl/policies").send()) {
      boolean needsOld = response.status() == 403 && !oldToken.secret().isEmpty();
      return needsOld ? client.withToken(oldToken) : client;
    }
  }

  /// Replaces the state of these servers.
  void restore(FileChannel snapshot, boolean force) throws IOException {
    Requests.upload(api.put("/v1/snapshot").param("force", String.valueOf(force)), snapshot);
    api = withAcceptedToken(configured, oldToken);
  }

  Client api() {
    return api;
  }

  JsonObject status() {
    return Requests.object(api.get(PATH));
  }

  /// The names of Consul's servers that are alive in the pool, and not known to have stopped.
  List<String> runningOldServers() {
    return status().objects("ConsulServers").stream()
        .filter(server -> server.isTrue("Running"))
        .map(server -> server.text("Node"))
        .toList();
  }

  /// Makes the agents forget those of Consul's servers that have stopped.
  void announceStopped() {
    api.put(PATH + "/stopped").sendOk().close();
  }

  /// Sets the mode, and waits until every server has adopted it.
  void setMode(String mode, Duration limit) {
    api.put(PATH).param("mode", mode).sendOk().close();
    Requests.await(
        limit,
        "for all new servers to adopt the mode " + mode,
        () ->
            status().objects("Servers").stream()
                .allMatch(server -> server.object("State").text("Mode").equals(mode)));
  }
}
