package org.consulkv.benchmarks.store;

import com.sun.management.ThreadMXBean;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import javax.management.JMException;
import javax.management.ObjectName;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.StateVersion;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Key;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;

/// Measures what keys, nodes and service instances cost a store: live objects and bytes, and the
/// garbage and CPU time of overwriting keys and of loading a snapshot.
///
/// Argument: the number of keys. There are a tenth as many instances, ten on each node.
public final class RowCosts {
  private static final int VALUE_BYTES = 500;
  private static final int TXN_SETS = 64;
  private static final int PER_NODE = 10;
  private static final int SERVICES = 500;
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  /// Makes the values of each transaction differ from all earlier ones.
  private static long written;

  private RowCosts() {}

  public static void main(String[] args) throws IOException, JMException {
    int keys = Integer.parseInt(args[0]) / TXN_SETS * TXN_SETS;
    catalog(keys / 10);
    Path file = Files.createTempFile("row-costs", ".snapshot");
    try {
      save(keys, file);
      loadAndOverwrite(keys, file);
    } finally {
      Files.delete(file);
    }
  }

  private static void catalog(int instances) throws IOException, JMException {
    Store store = newStore();
    int nodes = instances / PER_NODE;
    apply(store, instance(0)); // loads the classes
    addRows("node with its check", nodes, store, nodes, RowCosts::node);
    addRows("instance with a check", instances, store, instances, RowCosts::instance);
    var image = new ByteArrayOutputStream();
    store.capture().writeTo(image);
    var in = new ByteArrayInputStream(image.toByteArray());
    var loading = new Work();
    store.restore(in);
    loading.print("loading an instance with a check", instances);
  }

  private static void save(int keys, Path file) throws IOException, JMException {
    Store store = newStore();
    addRows("key", keys, store, keys / TXN_SETS, txn -> sets(i -> txn * TXN_SETS + i));
    try (var out = new BufferedOutputStream(Files.newOutputStream(file))) {
      store.capture().writeTo(out);
    }
  }

  private static void loadAndOverwrite(int keys, Path file) throws IOException {
    var random = new Random(1);
    List<Bytes> overwrites = new ArrayList<>();
    for (int i = 0; i < keys / 4; i += TXN_SETS) {
      overwrites.add(CommandCodec.encode(sets(_ -> random.nextInt(keys))));
    }
    ManagementFactory.getMemoryMXBean().gc();
    var store = new Store();
    var loading = new Work();
    try (var in = new BufferedInputStream(Files.newInputStream(file))) {
      store.restore(in);
    }
    loading.print("loading a key", keys);
    var overwriting = new Work();
    overwrites.forEach(command -> store.apply(List.of(command)));
    overwriting.print("overwriting a random key", overwrites.size() * TXN_SETS);
  }

  private static void addRows(
      String name, int rows, Store store, int commands, IntFunction<Command> command)
      throws JMException {
    Live before = Live.of(store);
    for (int i = 0; i < commands; i++) {
      apply(store, command.apply(i));
    }
    Live after = Live.of(store);
    System.out.printf(
        Locale.ROOT,
        "%s: %.1f objects, %d bytes, counted as %d bytes%n",
        name,
        (double) (after.objects() - before.objects()) / rows,
        (after.bytes() - before.bytes()) / rows,
        (after.counted() - before.counted()) / rows);
  }

  /// @param counted the store's estimate of its rows
  private record Live(long objects, long bytes, long counted) {
    static Live of(Store store) throws JMException {
      String histogram =
          (String)
              ManagementFactory.getPlatformMBeanServer()
                  .invoke(
                      new ObjectName("com.sun.management:type=DiagnosticCommand"),
                      "gcClassHistogram",
                      new Object[] {new String[0]},
                      new String[] {String[].class.getName()});
      String[] total = histogram.substring(histogram.lastIndexOf("Total")).split("\\s+", -1);
      return new Live(Long.parseLong(total[1]), Long.parseLong(total[2]), store.bytes());
    }
  }

  /// The work of this thread and of the process since the object was created.
  private static final class Work {
    private final long allocated = THREADS.getCurrentThreadAllocatedBytes();
    private final long threadNanos = THREADS.getCurrentThreadCpuTime();
    private final long processNanos = processNanos();

    void print(String name, int times) {
      System.out.printf(
          Locale.ROOT,
          "%s: %d bytes allocated, %d ns of CPU, %d ns with collector and compiler%n",
          name,
          (THREADS.getCurrentThreadAllocatedBytes() - allocated) / times,
          (THREADS.getCurrentThreadCpuTime() - threadNanos) / times,
          (processNanos() - processNanos) / times);
    }

    private static long processNanos() {
      return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos();
    }
  }

  /// @param key the number of the key for each position in the transaction
  private static Command sets(IntUnaryOperator key) {
    Bytes value = Bytes.utf8(String.format(Locale.ROOT, "%" + VALUE_BYTES + "d", written++));
    List<TxnOp> operations = new ArrayList<>();
    for (int i = 0; i < TXN_SETS; i++) {
      Key name = Key.of("bench/many/" + key.applyAsInt(i));
      operations.add(new TxnOp.KvOp(KvVerb.SET, name, value, 0, 0, ""));
    }
    return new TxnCommand(operations);
  }

  private static Register node(int number) {
    String name = "node-" + number;
    String address = "10.0." + number / 256 + "." + number % 256;
    var node =
        new Node(
            new UUID(number, number).toString(),
            name,
            address,
            "dc1",
            Map.of("lan", address, "lan_ipv4", address, "wan", address, "wan_ipv4", address),
            Map.of("consul-network-segment", "", "zone", "zone-" + number % 3),
            Locality.NONE,
            0,
            0);
    Check alive =
        Check.of(name, Check.SERF_HEALTH, "Serf Health Status", Check.PASSING)
            .withResult(Check.PASSING, "Agent alive and reachable");
    return new Register(node, false, Optional.empty(), List.of(alive));
  }

  private static Register instance(int number) {
    Node node = node(number / PER_NODE).node();
    String name = "service-" + number % SERVICES;
    String id = name + "-" + number;
    Service service =
        Service.of(node.name(), id, name, 8080).toBuilder()
            .address(node.address())
            .tags(List.of("production", "v" + number % 3))
            .meta(Map.of("team", "team-" + number % 20, "version", "1.2." + number % 3))
            .build();
    var check =
        new Check(
            node.name(),
            "service:" + id,
            "Service '" + name + "' check",
            Check.PASSING,
            "",
            "HTTP GET http://" + node.address() + ":" + number + "/health: 200 OK Output: ",
            id,
            "",
            null,
            "http",
            "10s",
            "1s",
            0,
            Check.Definition.NONE,
            0,
            0);
    return new Register(node, true, Optional.of(service), List.of(check));
  }

  /// Without a change log, which would also refer to rows.
  private static Store newStore() {
    var store = new Store(1, 0, Runnable::run);
    apply(store, new Command.RaiseVersion(StateVersion.latest()));
    return store;
  }

  private static void apply(Store store, Command command) {
    store.apply(List.of(CommandCodec.encode(command)));
  }
}
