package org.consulkv.server.keyvalue.keycheck;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.TestServer;
import org.consulkv.state.Command;
import org.consulkv.state.StateImage;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.health.KeyHealth;
import org.consulkv.state.health.KeyHealthReader;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.ExtendedKvCommand.CheckResult;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;

/// A server with the node `n`, and ways to bind keys to its checks.
final class BoundKeys {
  static final String NODE = "n";

  final TestServer node;

  BoundKeys() {
    this(new TestServer());
  }

  BoundKeys(TestServer node) {
    this.node = node;
    register(List.of());
  }

  static OwnCheck tcp(String definition) {
    return new OwnCheck(NODE, "tcp", "", Bytes.utf8(definition), Duration.ZERO, Check.CRITICAL);
  }

  static OwnCheck ttl(Duration ttl, Duration grace) {
    return new OwnCheck(NODE, "ttl", "", Bytes.utf8("{}"), ttl, Check.CRITICAL, grace);
  }

  void put(String key, Binding binding) {
    var set = new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0);
    propose(new ExtendedKvCommand.Write(set, Duration.ZERO, binding));
  }

  void put(String key, OwnCheck own) {
    put(key, new Binding(List.of(), own, Duration.ZERO));
  }

  void check(String id, String type, String status, String output) {
    register(
        List.of(
            new Check(
                NODE,
                id,
                id,
                status,
                "",
                output,
                "",
                "",
                null,
                type,
                "",
                "",
                0,
                Check.Definition.NONE,
                0,
                0)));
  }

  private void register(List<Check> checks) {
    var entry = new Node("", NODE, "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    propose(new CatalogCommand.Register(entry, false, Optional.empty(), checks));
  }

  void propose(Command command) {
    node.server.writes().propose(command).join();
  }

  BindingTables.BoundKey bound(String key) {
    return node.store.snapshot().first(BindingTables.ID, Key.of(key), WatchSet.NONE).orElseThrow();
  }

  void report(String key, String status, String output) {
    var result = new CheckResult(bound(key).ownId(), status, output);
    node.run(new KeyCheckOperations.Report(NODE, List.of(result))).join();
  }

  void heartbeat(String key, String status) {
    node.run(new KeyCheckOperations.Heartbeat(Key.of(key), status, "")).join();
  }

  KeyHealth health(String key) {
    return KeyHealthReader.of(node.store.snapshot(), WatchSet.NONE).health(Key.of(key));
  }

  long index() {
    return node.store.snapshot().index();
  }

  void saveAndRestore() throws IOException {
    var image = new ByteArrayOutputStream();
    StateImage.write(node.store.snapshot(), 0, image);
    propose(new RestoreCommand.Begin(1));
    propose(new RestoreCommand.Chunk(1, 0, Bytes.owning(image.toByteArray())));
    propose(new RestoreCommand.Commit(1, 1, null));
  }
}
