package org.consulkv.server.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.format.filter.Filter;
import org.consulkv.state.Command;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;

/// Responses are cached while the version of their query is the same object, so the result must not
/// change during that time.
class CatalogReadsTest {
  private static final String[] NODES = {"n1", "n2", "N3"};
  private static final String[] SERVICES = {"web", "db"};
  private static final WanAddresses AS_THEY_ARE = new WanAddresses("", "dc1");

  private final TestServer server = new TestServer();
  private final Map<Read<?>, Seen> seen = new HashMap<>();

  private record Seen(Object version, long index, Object value) {}

  @SeededTest(runs = 200)
  void resultIsUnchangedWhileTheVersionIsTheSame(Gen gen) {
    List<Read<?>> questions = questions();
    for (int step = 0; step < 10 + gen.size(); step++) {
      server.log.propose(CommandCodec.encode(command(gen))).join();
      questions.forEach(this::compare);
    }
  }

  @SuppressWarnings("ReferenceEquality") // versions are compared by identity
  private <R> void compare(Read<R> question) {
    Snapshot snapshot = server.store.snapshot();
    Object version = question.version(snapshot);
    Indexed<R> answer =
        server.server.gateway().read(Envelope.ofSystem(), question, QueryOptions.STALE).join();
    Seen before = seen.get(question);
    if (before != null && before.version() == version) {
      assertThat(answer.index()).as("index of %s", question).isEqualTo(before.index());
      assertThat(answer.value()).as("answer of %s", question).isEqualTo(before.value());
    }
    if (version == null) {
      seen.remove(question);
    } else {
      seen.put(question, new Seen(version, answer.index(), answer.value()));
    }
  }

  private static List<Read<?>> questions() {
    return List.of(
        new HealthReads.Instances(
            "web",
            HealthReads.Target.DIRECT,
            HealthFilter.PASSING,
            List.of(),
            all(CatalogSelectors.HEALTH),
            AS_THEY_ARE),
        new HealthReads.Instances(
            "db",
            HealthReads.Target.DIRECT,
            HealthFilter.ANY,
            List.of("a"),
            all(CatalogSelectors.HEALTH),
            AS_THEY_ARE),
        new CatalogReads.Instances(
            "web", false, List.of(), all(CatalogSelectors.INSTANCE), AS_THEY_ARE, false),
        new CatalogReads.Nodes(all(CatalogSelectors.NODE), AS_THEY_ARE),
        new CatalogReads.Services(),
        new HealthReads.Checks(
            new HealthReads.CheckSelection.InState(Optional.of(Check.PASSING)),
            all(CatalogSelectors.CHECK)),
        new HealthReads.Checks(
            new HealthReads.CheckSelection.OnNode("n1"), all(CatalogSelectors.CHECK)));
  }

  private static <T> ListOptions<T> all(org.consulkv.server.format.filter.Selectors<T> selectors) {
    return new ListOptions<>(Map.of(), Filter.parse("", selectors), "");
  }

  private static Command command(Gen gen) {
    String node = gen.oneOf(NODES);
    String service = gen.oneOf(SERVICES);
    return gen.any(
        () -> new Deregister(node, gen.oneOf("", service), gen.oneOf("", "c", "d")),
        () ->
            new Register(
                node(gen, node),
                gen.onceIn(2),
                gen.onceIn(2)
                    ? Optional.empty()
                    : Optional.of(Service.of(node, service, gen.oneOf(SERVICES), gen.below(2))),
                gen.list(2, () -> check(gen, node, service))));
  }

  private static Node node(Gen gen, String name) {
    return new Node("", name, "10.0.0." + gen.below(3), "dc1", null, null, Locality.NONE, 0, 0);
  }

  private static Check check(Gen gen, String node, String service) {
    Check check =
        Check.of(node, gen.oneOf("c", "d"), "check", gen.oneOf(Check.PASSING, Check.CRITICAL));
    return new Check(
        check.node(),
        check.id(),
        check.name(),
        check.status(),
        "",
        "",
        gen.onceIn(2) ? "" : service,
        "",
        null,
        "",
        "",
        "",
        0,
        Check.Definition.NONE,
        0,
        0);
  }
}
