package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogCommand.Register;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.CatalogTables.NodeScopedId;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.codec.MessageReader;
import org.consulkv.state.configentry.ConfigEntryCodec;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No component of a stored record is forgotten by a comparison.
class RowComponentsTest {
  @ParameterizedTest
  @ValueSource(classes = {Token.class, Policy.class, Role.class})
  void replicationComparesEveryComponent(Class<? extends AclEntry> type) {
    Bytes hash = RecordVariants.sample(type).hash();
    assertThat(RecordVariants.variants(type).entrySet())
        .filteredOn(variant -> variant.getValue().hash().equals(hash))
        .map(variant -> variant.getKey())
        .isSubsetOf("secret", "createIndex", "modifyIndex", "accessIndex");
  }

  @Test
  void keysAreComparedByEveryComponent() {
    KvEntry sample = RecordVariants.sample(KvEntry.class);
    KvEntry equal = RecordVariants.sample(KvEntry.class);

    assertThat(sample).isEqualTo(equal).hasSameHashCodeAs(equal);
    assertThat(RecordVariants.variants(KvEntry.class).values()).doesNotContain(sample);
  }

  @Test
  void aRegistrationUpdatesEveryComponentOfAService() {
    RecordVariants.variants(Service.class)
        .forEach((path, variant) -> {
          var store = new TestStore();
          store.register(
              variant.node(),
              RecordVariants.sample(Service.class).toBuilder().node(variant.node()).build());
          store.register(variant.node(), variant);
          assertThat(store.store.snapshot().rows(CatalogTables.SERVICES).toList())
              .as(path)
              .map(service -> service.withIndexes(0, 0))
              .contains(variant.withIndexes(0, 0));
        });
  }

  @Test
  void theBuilderOfAServiceCopiesEveryComponent() throws Exception {
    assertThat(RecordVariants.lost(Service.class, service -> service.toBuilder().build()))
        .isEmpty();
  }

  @Test
  void aRegistrationUpdatesEveryComponentOfANode() throws Exception {
    Set<String> lost =
        RecordVariants.lost(
            Node.class,
            node -> {
              var store = new TestStore();
              for (Node each : List.of(RecordVariants.sample(Node.class), node)) {
                store.apply(new Register(each, false, Optional.empty(), List.of()));
              }
              return store
                  .store
                  .snapshot()
                  .first(CatalogTables.NODE_NAME, node.name(), WatchSet.NONE)
                  .orElseThrow();
            });

    assertThat(lost).containsExactlyInAnyOrder("createIndex", "modifyIndex");
  }

  /// The name and the tags are copied from the service.
  @Test
  void aRegistrationUpdatesEveryComponentOfACheck() throws Exception {
    Check sample = RecordVariants.sample(Check.class);
    Set<String> lost =
        RecordVariants.lost(
            Check.class,
            check -> {
              var store = new TestStore();
              for (Check each : List.of(sample, check)) {
                var node = new Node("", each.node(), "", "", null, null, Locality.NONE, 0, 0);
                Service service = Service.of(each.node(), each.serviceId(), "s", 0);
                store.apply(new Register(node, false, Optional.of(service), List.of(each)));
              }
              var id = new NodeScopedId(check.node(), check.id());
              return store
                  .store
                  .snapshot()
                  .first(CatalogTables.CHECK_ID, id, WatchSet.NONE)
                  .orElseThrow();
            });

    assertThat(lost)
        .containsExactlyInAnyOrder("serviceName", "serviceTags", "createIndex", "modifyIndex");
  }

  @Test
  void refusesToDecodeADeepValueOfAConfigurationEntry() {
    ConfigValue value = new ConfigValue.Text("x");
    for (int level = 0; level < 300; level++) {
      value = new ConfigValue.Items(List.of(value));
    }
    byte[] encoded = value.encoded();

    assertThatThrownBy(() -> ConfigEntryCodec.readConfigValue(new MessageReader(encoded)))
        .isInstanceOf(IOException.class);
  }
}
