package org.consulkv.state.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand.Deregister;
import org.consulkv.state.catalog.Ownership.Kind;
import org.consulkv.state.store.AuthorizedCommand;
import org.consulkv.state.store.CommandCodec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A permission that was checked for one owner must not change the entry of another.
class OwnershipTest {
  private static final String NODE_ID = "11111111-2222-3333-4444-555555555502";

  private final TestStore driver = new TestStore();

  @BeforeEach
  void register() {
    driver.apply(
        new CatalogCommand.Register(
            new Node(NODE_ID, "n1", "10.0.0.1", "dc1", null, null, Locality.NONE, 0, 0),
            false,
            Optional.of(Service.of("n1", "id", "web", 80)),
            List.of(
                TestStore.check("n1", "of-service", "id", Check.PASSING),
                TestStore.check("n1", "of-node", "", Check.PASSING))));
  }

  @ParameterizedTest
  @CsvSource({
    "NODE,n1,'',''",
    "NODE,n2,'',",
    "NODE_ID,''," + NODE_ID + ",n1",
    "SERVICE,n1,id,web",
    "SERVICE,n1,none,",
    "CHECK,n1,of-service,web",
    "CHECK,n1,of-node,''",
    "CHECK,n1,none,"
  })
  void findsAndEncodesTheOwner(Kind kind, String node, String id, @Nullable String owner)
      throws IOException {
    Ownership found = Ownership.of(driver.store.snapshot(), kind, node, id);

    assertThat(found).isEqualTo(new Ownership(kind, node, id, owner));
    var command = new AuthorizedCommand(new Deregister(node, "", ""), List.of(found));
    assertThat(CommandCodec.read(CommandCodec.encode(command))).isEqualTo(command);
  }

  @Test
  void appliesAnAuthorizedCommandOnlyWhileAllOwnersAreTheSame() {
    driver.register("n1", Service.of("n1", "id", "db", 80));

    assertThat(driver.apply(removeCheckAs("web"))).isEqualTo(new Outcome.OwnerChanged());
    assertThat(checks()).contains("of-service");
    assertThat(driver.apply(removeCheckAs("db"))).isEqualTo(CatalogOutcome.DONE);
    assertThat(checks()).containsExactly("of-node");
  }

  @Test
  void deregistersForAnOwnerOnlyWhatBelongsToIt() {
    driver.apply(
        new Deregister("n1", "id", "", "db"),
        new Deregister("n1", "", "of-service", "db"),
        new Deregister("n1", "", "of-node", "web"),
        new Deregister("n1", "", "", "web"));
    assertThat(checks()).containsExactly("of-node", "of-service");

    driver.apply(new Deregister("n1", "", "of-service", "WEB"));
    assertThat(checks()).containsExactly("of-node");
    driver.apply(new Deregister("n1", "id", "", "web"));
    assertThat(driver.store.snapshot().rows(CatalogTables.SERVICES).toList()).isEmpty();
  }

  private static Command removeCheckAs(String service) {
    return new AuthorizedCommand(
        new Deregister("n1", "", "of-service"),
        List.of(
            new Ownership(Kind.NODE, "n1", "", ""),
            new Ownership(Kind.CHECK, "n1", "of-service", service)));
  }

  private List<String> checks() {
    return driver.store.snapshot().rows(CatalogTables.CHECKS).toList().stream()
        .map(Check::id)
        .toList();
  }
}
