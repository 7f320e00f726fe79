package org.consulkv.server.cluster.activity;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.settings.ServerConfig;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Stamp;
import org.consulkv.state.activity.ActivityStatus;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.outage.FairSelection;
import org.consulkv.state.outage.Outage;
import org.consulkv.state.outage.Outages;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.log.DirectLog;
import org.consulkv.testkit.time.SeededRandomSource;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The life of outages on a leader.
class OutageMaintenanceTest {
  private final VirtualTime time = new VirtualTime();
  private final Store store = new Store();
  private final DirectLog<Outcome> log = new DirectLog<>(store);

  private Server start(int version) {
    log.lead(true);
    log.propose(CommandCodec.encode(new Command.RaiseVersion(version))).join();
    log.propose(CommandCodec.encode(new KvCommand.Set(Key.of("used"), Bytes.EMPTY, 0))).join();
    log.lead(false);
    var config =
        ServerConfig.of("node1", "6e1c2a0f-7d9b-4c56-9b7e-2f1f6f0c8a11", "dc1", "127.0.0.1");
    Server server = Server.start(log, store, time, time, new SeededRandomSource(1), config);
    log.lead(true);
    time.advance(Duration.ofSeconds(6));
    assertThat(store.snapshot().version()).isEqualTo(version);
    return server;
  }

  private void apply(Command command) {
    var stamp = new Stamp(time.now().toEpochMilli(), "", null);
    log.propose(CommandCodec.encode(command, stamp)).join();
  }

  private void putCheck(String service, String id, String status) {
    var check =
        new Check(
            "a",
            id,
            "c",
            status,
            "",
            "why",
            service,
            service,
            null,
            "",
            "",
            "",
            0,
            Check.Definition.NONE,
            0,
            0);
    apply(
        new CatalogCommand.Register(
            new Node("", "a", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
            false,
            Optional.of(Service.of("a", service, service, 80)),
            List.of(check)));
  }

  private void kill(String service) {
    putCheck(service, service, Check.CRITICAL);
    apply(new CatalogCommand.Deregister("a", service, ""));
  }

  /// The key depends on the check of the service `web`.
  private void putKey(String name) {
    var check = new Binding.CheckRef("a", "web");
    apply(new KvCommand.Set(Key.of(name), Bytes.EMPTY, 0));
    apply(
        new ExtendedKvCommand.Bind(
            Key.of(name), new Binding(List.of(check), null, Duration.ofMinutes(1))));
  }

  private List<Outage> outages() {
    return Outages.of(store.snapshot(), time.now().toEpochMilli()).present();
  }

  private static List<String> names(List<Outage> outages) {
    return outages.stream().map(outage -> outage.subject().service()).toList();
  }

  private static boolean dismiss(Server server, String service) {
    var action = new OutageOperations.Dismiss(service, "");
    return server.gateway().execute(Envelope.ofSystem(), action).join();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void anOutageAndADismissalLastOneDay(int version) {
    Server server = start(version);
    kill("web");
    kill("db");
    assertThat(dismiss(server, "DB")).isTrue();

    time.advance(Outage.MAX_AGE.minusMinutes(1));
    assertThat(names(outages())).containsExactly("web");
    assertThat(store.snapshot().rows(Dismissal.TABLE).toList()).hasSize(1);

    time.advance(Duration.ofMinutes(2));
    assertThat(outages()).isEmpty();
    assertThat(store.snapshot().rows(Dismissal.TABLE).toList()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void aFloodOfOtherNamesNeitherEvictsNorDisplacesAnOutage(int version) {
    Server server = start(version);
    for (int i = 0; i < 100; i++) {
      kill("evil-first-" + i); // uses up the rows with priority
    }
    kill("web");

    for (int i = 0; i < 12_000; i++) {
      kill("evil-" + i);
      if (i % 1000 == 0) {
        time.advance(Duration.ofSeconds(1));
      }
    }

    assertThat(ActivityStatus.of(store.snapshot(), WatchSet.NONE).dropped().id())
        .isGreaterThan(1000);
    assertThat(names(FairSelection.of(outages(), 10))).hasSize(10).contains("web");
    assertThat(dismiss(server, "web")).isTrue();
    time.advance(Duration.ofMinutes(1));
    assertThat(names(outages())).doesNotContain("web");
    assertThat(store.snapshot().rows(Dismissal.TABLE).toList()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void aFloodThatEvictsTheEndOfAMaintenanceHidesNoOutage(int version) {
    start(version);
    putCheck("web", Check.SERVICE_MAINTENANCE + "web", Check.CRITICAL);
    for (int i = 0; i < 100; i++) {
      kill("evil-first-" + i); // uses up the rows with priority
    }
    apply(new CatalogCommand.Deregister("a", "", Check.SERVICE_MAINTENANCE + "web"));
    putCheck("web", "web", Check.CRITICAL);
    for (int i = 0; i < 8000; i++) {
      kill("evil");
    }

    apply(new CatalogCommand.Deregister("a", "web", ""));

    assertThat(ActivityStatus.of(store.snapshot(), WatchSet.NONE).dropped().id()).isPositive();
    assertThat(names(outages())).contains("web");
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void aKeyThatIsDeletedForANamedCheckIsDown(int version) {
    start(version);
    putCheck("web", "web", Check.CRITICAL);
    putKey("pool/a");

    time.advance(Duration.ofMinutes(30));

    assertThat(store.snapshot().first(KvTable.ID, Key.of("pool/a"), WatchSet.NONE)).isEmpty();
    assertThat(outages().stream().map(it -> it.subject().key().toUtf8()))
        .isEqualTo(List.of("pool/a"));
  }

  @ParameterizedTest
  @ValueSource(ints = {5, 6})
  void aDismissalOutlastsAnotherKeyThatComesAndGoes(int version) {
    Server server = start(version);
    putCheck("web", "web", Check.CRITICAL);
    putKey("pool/a");
    time.advance(Duration.ofMinutes(30));
    var dismiss = new OutageOperations.Dismiss("", "pool/a");
    assertThat(server.gateway().execute(Envelope.ofSystem(), dismiss).join()).isTrue();

    putCheck("web", "web", Check.PASSING);
    putKey("pool/b");
    time.advance(Duration.ofMinutes(5));
    apply(new KvCommand.Delete(Key.of("pool/b")));

    assertThat(outages()).isEmpty();
  }
}
