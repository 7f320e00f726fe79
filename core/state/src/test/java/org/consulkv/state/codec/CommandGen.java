package org.consulkv.state.codec;

import static org.consulkv.state.TestStore.ALICE;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.state.Command;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.EnvoySettings;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.coordinate.Coordinate;
import org.consulkv.state.coordinate.CoordinateCommand;
import org.consulkv.state.coordinate.NodeCoordinate;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvGen;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.consulkv.testkit.seed.Gen;

/// Commands of every kind, valid or not, on few names, so that they meet.
public final class CommandGen {
  private CommandGen() {}

  /// Any command.
  public static Command command(Gen gen) {
    KvGen kv = new KvGen(gen);
    return gen.any(
        () -> kv.command(gen.number() >>> 1),
        () -> new KvCommand.Set(new Key(gen.bytes(9)), gen.bytes(300), gen.number()),
        () -> new SessionCommand.Create(session(gen), ""),
        () ->
            new SessionCommand.Destroy(
                TestStore.id(ALICE),
                gen.onceIn(2),
                gen.onceIn(2),
                gen.onceIn(2) ? null : session(gen)),
        () -> new CatalogCommand.Deregister(text(gen), text(gen), text(gen), text(gen)),
        () ->
            new CatalogCommand.Register(
                node(gen),
                gen.onceIn(2),
                gen.onceIn(2) ? Optional.empty() : Optional.of(service(gen)),
                gen.list(3, () -> check(gen))),
        () -> new CoordinateCommand.Update(gen.list(3, () -> coordinate(gen))),
        () -> new RestoreCommand.Begin(gen.number() >>> 1),
        () -> new RestoreCommand.Jump(gen.below(9), gen.below(9), "a/1"),
        () -> new RestoreCommand.Chunk(gen.number() >>> 1, gen.below(9), gen.bytes(2_000)),
        () -> new RestoreCommand.Commit(gen.number() >>> 1, gen.below(9), null),
        () ->
            new RestoreCommand.Commit(
                1, 2, new RestoreCommand.Copy(gen.onceIn(2), List.of("a", "b"), gen.below(9))),
        () -> new TxnCommand(gen.list(8, () -> operation(gen, kv))),
        () -> conditional(gen, kv),
        () ->
            new ExtendedKvCommand.Write(
                new KvCommand.Lock(kv.key(), gen.bytes(300), gen.number(), text(gen)),
                Duration.ofMillis(gen.below(9)),
                null,
                gen.onceIn(2)),
        () -> new ExtendedKvCommand.CreateSecret("secret" + gen.below(9)),
        () ->
            new SyncCommand.Commit(
                1,
                0,
                List.of(
                    new SyncCommand.Edit(
                        kv.key(), false, gen.bytes(9), 0, Duration.ofMillis(gen.below(2)))),
                kv.key(),
                true,
                gen.below(9),
                "",
                false,
                new SyncCommand.Source(kv.key(), gen.below(9)),
                true),
        () -> new ExtendedKvCommand.Renew(kv.key(), Duration.ofMillis(gen.below(9))),
        () ->
            new HistoryCommand.Rollback(
                kv.key(),
                gen.onceIn(2),
                new HistoryPoint(gen.onceIn(2), gen.number()),
                gen.onceIn(2),
                gen.onceIn(2) ? 0 : gen.number(),
                false),
        () ->
            new ExtendedKvCommand.Bind(
                kv.key(),
                new Binding(
                    gen.list(
                        3,
                        () ->
                            new Binding.CheckRef(
                                text(gen), text(gen), gen.onceIn(2) ? null : text(gen))),
                    gen.onceIn(2)
                        ? null
                        : new Binding.OwnCheck(
                            text(gen),
                            "ttl",
                            "",
                            gen.bytes(50),
                            Duration.ofMillis(gen.below(9)),
                            text(gen)),
                    Duration.ofMillis(gen.below(9)))),
        () ->
            new ExtendedKvCommand.Report(
                text(gen),
                gen.list(
                    3, () -> new ExtendedKvCommand.CheckResult(text(gen), text(gen), text(gen)))),
        () -> new HistoryCommand.Purge(kv.key()),
        () -> AclGen.command(gen));
  }

  private static TxnCommand conditional(Gen gen, KvGen kv) {
    List<TxnOp> operations = gen.list(8, () -> operation(gen, kv));
    int thenStart = (int) operations.stream().takeWhile(op -> !op.writes()).count();
    int elseStart = thenStart + gen.below(operations.size() - thenStart + 1);
    return new TxnCommand(operations, new TxnCommand.Branches(thenStart, elseStart), gen.onceIn(2));
  }

  private static NodeCoordinate coordinate(Gen gen) {
    return new NodeCoordinate(
        text(gen),
        text(gen),
        new Coordinate(
            gen.list(9, () -> gen.below(100) / 7.0),
            gen.below(10) / 3.0,
            gen.below(10) / 3.0,
            gen.below(10) / 3.0),
        gen.below(9));
  }

  private static TxnOp operation(Gen gen, KvGen kv) {
    CatalogVerb verb = gen.oneOf(CatalogVerb.values());
    return gen.any(
        () ->
            new TxnOp.KvOp(
                gen.oneOf(KvVerb.values()),
                kv.key(),
                gen.bytes(100),
                gen.number(),
                gen.number(),
                gen.oneOf("", ALICE)),
        () -> new TxnOp.NodeOp(verb, node(gen)),
        () -> new TxnOp.ServiceOp(verb, service(gen)),
        () -> new TxnOp.CheckOp(verb, check(gen)),
        () -> new TxnOp.UnknownVerb("KV", text(gen)));
  }

  /// The leader has checked the TTL of a self-fencing session, from which apply gets its lifetime.
  private static Session session(Gen gen) {
    boolean isSelfFencing = gen.onceIn(2);
    return new Session(
        TestStore.id(ALICE),
        text(gen),
        text(gen),
        Duration.ofNanos(gen.below(1_000_000)),
        gen.oneOf(Session.Behavior.values()),
        isSelfFencing ? "10s" : text(gen),
        gen.list(2, () -> text(gen)),
        gen.list(2, () -> text(gen)),
        gen.list(2, () -> text(gen)),
        null,
        gen.below(9),
        gen.below(9),
        isSelfFencing ? Duration.ofMillis(gen.below(9)) : null);
  }

  private static Node node(Gen gen) {
    return new Node(
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        gen.oneOf(List.of(Optional.<Map<String, String>>empty(), map(gen))).orElse(null),
        map(gen).orElse(null),
        Locality.NONE,
        gen.below(9),
        gen.below(9));
  }

  private static Service service(Gen gen) {
    return Service.of(text(gen), text(gen), text(gen), gen.below(9) - 4).toBuilder()
        .kind(text(gen))
        .tags(gen.onceIn(2) ? null : gen.list(3, () -> text(gen)))
        .address(text(gen))
        .taggedAddresses(
            gen.onceIn(2) ? null : Map.of("lan", new Service.Address(text(gen), gen.below(9) - 4)))
        .meta(map(gen).orElse(null))
        .socketPath(text(gen))
        .weights(new Service.Weights(gen.below(9) - 4, gen.below(9)))
        .enableTagOverride(gen.onceIn(2))
        .mesh(gen.onceIn(2) ? MeshSettings.NONE : new MeshSettings(gen.onceIn(2), proxy(gen)))
        .indexes(gen.below(9), gen.below(9))
        .build();
  }

  private static Proxy proxy(Gen gen) {
    return new Proxy(
        text(gen),
        text(gen),
        text(gen),
        gen.below(9) - 4,
        text(gen),
        text(gen),
        gen.below(9) - 4,
        gen.onceIn(2),
        text(gen),
        text(gen),
        text(gen),
        gen.list(3, () -> upstream(gen)),
        gen.onceIn(2) ? EnvoySettings.NONE : envoy(gen));
  }

  private static EnvoySettings envoy(Gen gen) {
    return new EnvoySettings(
        text(gen),
        new EnvoySettings.AccessLogs(
            gen.onceIn(2), gen.onceIn(2), text(gen), text(gen), text(gen), text(gen)),
        gen.list(
            3,
            () ->
                new EnvoySettings.Extension(
                    text(gen), gen.onceIn(2), text(gen), text(gen), text(gen))));
  }

  private static Proxy.Upstream upstream(Gen gen) {
    return new Proxy.Upstream(
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        gen.below(9) - 4,
        text(gen),
        text(gen),
        text(gen),
        text(gen));
  }

  private static Check check(Gen gen) {
    return new Check(
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        text(gen),
        gen.onceIn(2) ? null : gen.list(3, () -> text(gen)),
        text(gen),
        text(gen),
        text(gen),
        gen.below(9),
        definition(gen),
        gen.below(9),
        gen.below(9));
  }

  private static Check.Definition definition(Gen gen) {
    return new Check.Definition(
        text(gen),
        text(gen),
        gen.onceIn(2),
        gen.onceIn(2) ? null : Map.of("X-A", gen.list(2, () -> text(gen))),
        text(gen),
        text(gen),
        text(gen),
        gen.below(9),
        gen.below(9),
        gen.below(9),
        text(gen),
        gen.onceIn(2),
        gen.onceIn(2),
        text(gen),
        gen.onceIn(2),
        gen.below(9),
        gen.list(2, () -> text(gen)),
        text(gen),
        text(gen),
        text(gen),
        gen.onceIn(2),
        text(gen),
        text(gen),
        text(gen),
        gen.below(9),
        text(gen));
  }

  private static Optional<Map<String, String>> map(Gen gen) {
    return switch (gen.below(3)) {
      case 0 -> Optional.empty();
      case 1 -> Optional.of(Map.of());
      default -> Optional.of(Map.of("k", text(gen), "", text(gen)));
    };
  }

  private static String text(Gen gen) {
    return gen.text("ab/é€", 5);
  }
}
