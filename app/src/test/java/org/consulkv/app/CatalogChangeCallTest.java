package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.registry.sync.CatalogCalls;
import org.consulkv.routing.router.OperationsCodec;
import org.consulkv.server.discovery.catalog.CatalogWrites;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The call `catalog.change` validates and authorizes like the HTTP API. The caller may write the
/// node `evil` and the service `own`.
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ProcessTier
class CatalogChangeCallTest {
  private static final Node EVIL =
      new Node("", "evil", "10.0.0.6", "dc1", null, null, Locality.NONE, 0, 0);
  private static final Service OWN = Service.of("evil", "own", "own", 80);

  @SuppressWarnings("NullAway.Init") // by the method below
  private SecuredServer secured;

  private String token = "";

  @BeforeAll
  void start() throws IOException {
    secured = new SecuredServer(true, "");
    token =
        secured
            .token("node \"evil\" { policy = \"write\" } service \"own\" { policy = \"write\" }")
            .secret();
    assertThat(send(service(OWN))).isEmpty();
  }

  @AfterAll
  void close() throws IOException {
    secured.close();
  }

  private static Register service(Service service) {
    return new Register(EVIL, false, Optional.of(service), List.of());
  }

  private static Register checks(List<Check> checks) {
    return new Register(EVIL, false, Optional.empty(), checks);
  }

  private static Register proxyConfig(String config) {
    Proxy proxy = Proxy.NONE.toBuilder().config(config).build();
    return service(OWN.withMesh(new MeshSettings(false, proxy)));
  }

  static Stream<Named<CatalogCommand>> invalid() {
    Node badId = new Node("x", "evil", "10.0.0.6", "dc1", null, null, Locality.NONE, 0, 0);
    return Stream.of(
        Named.of("check of another node", checks(List.of(Check.of("n", "protected", "", "")))),
        Named.of("service of another node", service(Service.of("n", "web", "own", 1))),
        Named.of("check without an id", checks(List.of(Check.of("evil", "", "", "")))),
        Named.of("invalid node id", new Register(badId, false, Optional.empty(), List.of())),
        Named.of("invalid meta", service(OWN.toBuilder().meta(Map.of("a b", "")).build())),
        Named.of("invalid proxy", service(OWN.toBuilder().kind(Service.PROXY).build())),
        Named.of("configuration that is not JSON", proxyConfig("{")),
        Named.of("deep configuration", proxyConfig("{\"a\":".repeat(900) + 1 + "}".repeat(900))),
        Named.of(
            "too many tags",
            service(OWN.toBuilder().tags(Collections.nCopies(100_000, "")).build())),
        Named.of(
            "too many checks", checks(Collections.nCopies(9_999, Check.of("evil", "c", "", "")))));
  }

  @ParameterizedTest
  @MethodSource("invalid")
  void refusesWhatTheHttpApiRefuses(CatalogCommand command) {
    List<Object> before = catalog();

    assertThat(send(command)).isNotEmpty();

    assertThat(catalog()).isEqualTo(before);
  }

  /// The checks of a node have an empty service id, and would be removed with such a service.
  @Test
  void aServiceWithoutAnIdGetsItsName() {
    assertThat(send(service(OWN.withId("")))).isEmpty();

    assertThat(secured.server.reads().snapshot().rows(CatalogTables.SERVICES).toList())
        .noneMatch(service -> service.id().isEmpty());
  }

  private List<Object> catalog() {
    Snapshot now = secured.server.reads().snapshot();
    return Stream.of(CatalogTables.NODES, CatalogTables.SERVICES, CatalogTables.CHECKS)
        .<Object>map(table ->
            now.rows(table).toList().stream()
                .filter(row -> !row.toString().contains("node1"))
                .toList())
        .toList();
  }

  /// Returns the reason of a refusal; empty if the change was made.
  private String send(CatalogCommand command) {
    try {
      return OperationFrames.send(
              secured.agent, CatalogCalls.CHANGE, new CatalogWrites.Change(command, true), token)
          .failure()
          .map(OperationsCodec.Failure::message)
          .orElse("");
    } catch (RpcException | CompletionException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
