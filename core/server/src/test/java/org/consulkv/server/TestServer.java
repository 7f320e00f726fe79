package org.consulkv.server;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Heap;
import org.consulkv.ports.SystemHeap;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.peer.ClusterMembers;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.Outcome;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvOutcome;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;

/// A server with a log in memory and virtual time, which leads from the start.
public final class TestServer {
  public final VirtualTime time = new VirtualTime();
  public final Store store = new Store();
  public final DirectLog<Outcome> log = new DirectLog<>(store);
  public final Server server;

  public TestServer() {
    this(1, Duration.ZERO);
  }

  public TestServer(long seed, Duration sessionTtlMin) {
    ServerConfig defaults =
        ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1");
    var config =
        new ServerConfig(
            defaults.nodeName(),
            defaults.nodeId(),
            defaults.datacenter(),
            defaults.address(),
            defaults.port(),
            defaults.taggedAddresses(),
            defaults.nodeMeta(),
            defaults.serviceMeta(),
            sessionTtlMin,
            defaults.tombstoneTtl(),
            defaults.tombstoneGranularity(),
            defaults.holdTimeout(),
            defaults.limits(),
            new AclSettings(false, true, defaults.datacenter(), ""),
            defaults.thresholds());
    server = Server.start(log, store, time, time, new SeededRandomSource(seed), config);
    log.lead(true);
  }

  /// A server that is the member `node1` of a pool.
  public TestServer(ClusterMembers pool) {
    this(pool, new SystemHeap());
  }

  /// The same with a heap of its own.
  public TestServer(ClusterMembers pool, Heap heap) {
    var system = ProcessResources.system();
    var config =
        ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1");
    server =
        Server.start(
            log,
            store,
            time,
            time,
            new SeededRandomSource(1),
            new ProcessResources(
                system.blocking(),
                system.pools(),
                system.memory(),
                system.input(),
                heap,
                system.expiry()),
            config,
            ClusterContext.of(pool));
    log.lead(true);
  }

  public boolean put(String key, String value) {
    return write(new KvCommand.Set(Key.of(key), Bytes.utf8(value), 0)).join();
  }

  public boolean delete(String key) {
    return run(new KvWrites.Delete(Key.of(key), false)).join();
  }

  /// Runs an operation with all permissions.
  public <R> CompletableFuture<R> run(Action<R> action) {
    return server.gateway().execute(Envelope.ofSystem(), action);
  }

  public CompletableFuture<Boolean> write(KvCommand.ValueWrite write) {
    return run(new KvWrites.Put(write))
        .thenApply(outcome -> !(outcome instanceof KvOutcome.Refused));
  }

  public boolean lock(String key, String session) {
    return write(new KvCommand.Lock(Key.of(key), Bytes.utf8("locked"), 0, session)).join();
  }

  public boolean unlock(String key, String session) {
    return write(new KvCommand.Unlock(Key.of(key), Bytes.utf8("unlocked"), 0, session)).join();
  }

  public Optional<KvEntry> get(String key) {
    return KvQueries.get(store.snapshot(), WatchSet.NONE, Key.of(key)).value();
  }
}
