package org.consulkv.registry.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.checks.definition.CheckDefinition;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.InstanceHolder;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Test;

/// Every component of a service and of a check's definition survives a restart.
class SavedJsonTest {
  @Test
  void savesEveryComponentOfAService() throws SyntaxException {
    for (var variant : RecordVariants.variants(Service.class).entrySet()) {
      Service service = variant.getValue().withIndexes(0, 0);
      var saved =
          new LocalService(service, "token", Origin.REMOTE, true)
              .heldBy(new InstanceHolder(1_798_956_000_000_001L, 1_798_956_000_000_002L));

      assertThat(SavedJson.service(SavedJson.service(saved), service.node()))
          .as(variant.getKey())
          .contains(saved);
    }
  }

  @Test
  void savesEveryComponentOfACheck() throws SyntaxException {
    for (var variant : RecordVariants.variants(CheckDefinition.class).entrySet()) {
      LocalCheck saved = LocalCheck.of("n", variant.getValue(), null, false, Origin.REMOTE);

      assertThat(SavedJson.check(SavedJson.check(saved), "n").map(LocalCheck::definition))
          .as(variant.getKey())
          .contains(variant.getValue());
    }
  }

  /// An agent knows its node, runs the check again, and sets neither a port nor a definition.
  @Test
  void savesEveryComponentOfTheEntryOfACheck() throws Exception {
    Set<String> lost =
        RecordVariants.lost(
            Check.class,
            check -> {
              byte[] file = SavedJson.check(new LocalCheck(check, null, "", Origin.REMOTE));
              return SavedJson.check(file, check.node()).orElseThrow().check();
            });

    assertThat(lost)
        .filteredOn(path -> !path.startsWith("definition."))
        .containsExactlyInAnyOrder("status", "output", "exposedPort", "createIndex", "modifyIndex");
  }

  @Test
  void savesEveryComponentOfAHeartbeat() throws Exception {
    assertThat(
            RecordVariants.lost(
                SavedJson.Heartbeat.class, it -> SavedJson.heartbeat(SavedJson.heartbeat(it))))
        .isEmpty();
  }
}
