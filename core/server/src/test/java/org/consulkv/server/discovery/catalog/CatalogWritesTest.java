package org.consulkv.server.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class CatalogWritesTest {
  private static final Node NODE =
      new Node("", "web", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);

  private final TestServer server = new TestServer();

  @Test
  void registrationNamesItsNodeAndSaysWhereItIs() {
    refused(named(""), "Must provide node");
    Node nowhere = new Node("", "web", "", "dc1", null, null, Locality.NONE, 0, 0);
    refused(of(nowhere, null), "Must provide address if SkipNodeUpdate is not set");
    Node odd = new Node("notauuid", "web", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0);
    refused(of(odd, null), "Bad node ID: uuid string is wrong length");
  }

  @Test
  void registrationGivesAServiceItsWeightsIfItHasNoneOfItsOwn() {
    Service service = Service.of("web", "s", "s", 80);
    change(of(NODE, service.withWeights(new Service.Weights(0, 3)))).join();
    assertThat(services()).extracting(Service::weights).containsExactly(Service.Weights.EQUAL);
    change(of(NODE, service.withWeights(new Service.Weights(5, 0)))).join();
    assertThat(services()).extracting(Service::weights).containsExactly(new Service.Weights(5, 0));
  }

  @Test
  void registrationOfAServiceWithoutNameAndIdIsThatOfItsNodeAlone() {
    change(of(NODE, Service.of("web", "", "", 0))).join();
    assertThat(services()).isEmpty();
    refused(of(NODE, Service.of("web", "s", "", 0)), "Must provide service name with ID");
  }

  @Test
  void registrationHasMetaWithinLimits() {
    String prefix = "failed inserting service: Invalid Service Meta for node web and serviceID s: ";
    refused(
        of(NODE, with(Map.of("a b", "c"))),
        prefix + "Couldn't load metadata pair ('a b', 'c'): Key contains invalid characters");
    Map<String, String> many = new HashMap<>();
    for (int i = 0; i < 65; i++) {
      many.put("k" + i, "v");
    }
    refused(
        of(NODE, with(many)), prefix + "Node metadata cannot contain more than 64 key/value pairs");
  }

  @Test
  void registrationChangesNothingIfAPartOfItIsRefused() {
    Check check = Check.of("elsewhere", "c", "c", "passing");
    var register = new Register(NODE, false, Optional.empty(), List.of(check));
    assertThat(change(register).exceptionNow()).isInstanceOf(ApiException.class);
    assertThat(node()).isEmpty();
  }

  @Test
  void registrationIsUndoneByADeregistrationHoweverOften() {
    change(named("web")).join();
    change(new Deregister("web", "", "")).join();
    change(new Deregister("web", "", "")).join();
    assertThat(node()).isEmpty();
    assertThat(change(new Deregister("", "s", "")).exceptionNow()).hasMessage("Must provide node");
  }

  private CompletableFuture<Void> change(CatalogCommand request) {
    return server.run(new CatalogWrites.Change(request, false));
  }

  private void refused(Register register, String why) {
    long index = server.store.snapshot().index();
    assertThat(change(register).exceptionNow()).isInstanceOf(ApiException.class).hasMessage(why);
    assertThat(server.store.snapshot().index()).isEqualTo(index);
  }

  private Optional<CatalogQueries.NodeServices> node() {
    return CatalogQueries.node(server.store.snapshot(), WatchSet.NONE, "web").value();
  }

  private List<Service> services() {
    return node().orElseThrow().services();
  }

  private static Register named(String name) {
    return of(new Node("", name, "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0), null);
  }

  private static Register of(Node node, @Nullable Service service) {
    return new Register(node, false, Optional.ofNullable(service), List.of());
  }

  private static Service with(Map<String, String> meta) {
    return Service.of("web", "s", "s", 0).toBuilder().meta(meta).build();
  }
}
