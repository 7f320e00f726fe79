package org.consulkv.server.security.acl;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.server.Server;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.RemoteReader;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.Token;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// The leaders of a primary and a secondary datacenter on one thread, in virtual time.
final class ReplicatedServers implements RemoteReader {
  static final String ROOT = "root";
  static final Duration TTL = Duration.ofSeconds(30);

  final VirtualTime time = new VirtualTime();
  final Server primary;
  final Server secondary;
  final AclSettings settings;
  String replicationToken = ROOT;
  boolean reachable = true;
  int calls;

  ReplicatedServers(boolean replicatesTokens, String downPolicy) {
    primary = start(new AclSettings(true, false, "dc1", ROOT));
    settings =
        new AclSettings(
            true,
            false,
            "dc2",
            "ignored",
            false,
            Optional.of(new AclSettings.Secondary("dc1", replicatesTokens, TTL, downPolicy)));
    secondary = start(settings);
    secondary
        .capability(AclResolver.class)
        .connect(new PrimaryTokenCache(this, time, time, settings));
    secondary.capability(AclReplicator.class).connect(this, () -> replicationToken);
  }

  private Server start(AclSettings acl) {
    Store store = new Store();
    DirectLog<Outcome> log = new DirectLog<>(store);
    var config =
        ServerConfig.of(
            "node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", acl.datacenter(), "127.0.0.1", acl);
    Server server =
        Server.start(
            log, store, time, time, new SeededRandomSource(acl.datacenter().hashCode()), config);
    log.lead(true);
    return server;
  }

  @Override
  public <T> CompletableFuture<Indexed<T>> read(Read<T> read, String token, QueryOptions options) {
    if (read instanceof ReplicationReads.FindToken) {
      calls++;
    }
    QueryOptions fromNow =
        options.blocks()
            ? options.blocking(primary.replica().index(), Duration.ofNanos(options.waitNanos()))
            : options;
    return primary
        .gateway()
        .read(Envelope.of(token, RpcPeer.SELF, Runnable::run), read, fromNow)
        .thenApply(this::deliver);
  }

  private <T> T deliver(T answer) {
    if (!reachable) {
      throw new ApiException(ErrorKind.REFUSED, "No path to datacenter");
    }
    return answer;
  }

  void advanceSeconds(int seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  /// A global token with a new policy.
  Token token(String rules, String... datacenters) {
    String name = "policy" + primary.reads().snapshot().index();
    new AclClient(primary).createPolicy(name, "", rules, List.of(datacenters)).join();
    return new AclClient(primary)
        .createToken(AclServer.newToken("", AclServer.policies(name)))
        .join();
  }

  static CompletableFuture<Token> localToken(Server server) {
    return new AclClient(server)
        .createToken(
            new NewToken(
                "",
                "",
                "",
                List.of(),
                AclServer.policies("global-management"),
                true,
                "",
                "",
                Duration.ZERO,
                null));
  }

  /// Resolves a token in the secondary datacenter.
  ResolvedToken resolved(String secret) {
    Snapshot state = secondary.reads().snapshot();
    secondary.capability(AclResolver.class).load(state, secret).join();
    return secondary.capability(AclResolver.class).resolve(state, secret);
  }

  /// The token's access to `operator` in the secondary datacenter, or the error message.
  String access(String secret) {
    try {
      Authorizer caller = resolved(secret).authorizer();
      return Stream.of(Access.WRITE, Access.READ)
          .filter(access -> caller.allows(Resource.OPERATOR, access))
          .findFirst()
          .orElse(Access.DENY)
          .word();
    } catch (ApiException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
