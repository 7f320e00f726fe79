package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.consulkv.ports.Bytes;
import org.consulkv.state.acl.AclEntry;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.acl.Token;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.configentry.ConfigCodec;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.history.UndoRecord;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// No component of a stored record is forgotten by its encoding, or by the hash that replication
/// compares.
class RowComponentsTest {
  static Stream<Named<Table<?>>> tables() {
    return Schema.TABLES.stream().map(table -> Named.of(table.name(), table));
  }

  @ParameterizedTest
  @MethodSource("tables")
  <T> void everyComponentSurvivesItsEncoding(Table<T> table) throws IOException {
    RowCodec<T> codec = table.codec();
    for (Map.Entry<String, T> variant : RecordVariants.variants(rowType(codec)).entrySet()) {
      if (variant.getValue() instanceof UndoRecord && variant.getKey().endsWith("key.encoded")) {
        continue; // the record and its entry have one key
      }
      byte[] encoded = ProtobufFields.message(256, out -> codec.write(variant.getValue(), out));
      assertThat(codec.read(CodedInputStream.newInstance(encoded)))
          .as(variant.getKey())
          .isEqualTo(variant.getValue());
    }
  }

  @SuppressWarnings("unchecked") // the declared return type of `read`
  private static <T> Class<T> rowType(RowCodec<T> codec) {
    return (Class<T>)
        Stream.of(codec.getClass().getDeclaredMethods())
            .filter(method -> method.getName().equals("read") && !method.isBridge())
            .findFirst()
            .orElseThrow()
            .getReturnType();
  }

  @ParameterizedTest
  @ValueSource(classes = {Token.class, Policy.class, Role.class})
  void replicationComparesEveryComponent(Class<? extends AclEntry> type) {
    Bytes hash = RecordVariants.sample(type).hash();
    assertThat(RecordVariants.variants(type).entrySet())
        .filteredOn(variant -> variant.getValue().hash().equals(hash))
        .map(variant -> variant.getKey())
        .isSubsetOf("secret", "createIndex", "modifyIndex");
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
  void refusesToDecodeADeepValueOfAConfigurationEntry() {
    ConfigValue value = new ConfigValue.Text("x");
    for (int level = 0; level < 300; level++) {
      value = new ConfigValue.Items(List.of(value));
    }
    byte[] encoded = ConfigCodec.encode(value);

    assertThatThrownBy(() -> ConfigCodec.decode(encoded)).isInstanceOf(IOException.class);
  }

  /// Replicas that differ would otherwise have the same checksum.
  @ParameterizedTest
  @MethodSource("tables")
  <T> void everyComponentChangesTheChecksumOfItsRow(Table<T> table) {
    RowCodec<T> codec = table.codec();
    RowHasher hasher = new RowHasher();
    Map<String, Long> hashes = new HashMap<>();
    RecordVariants.variants(rowType(codec))
        .forEach((path, variant) -> hashes.put(path, codec.hash(variant, hasher)));
    if (rowType(codec) == UndoRecord.class) {
      hashes.remove("key.encoded"); // the record and its entry have one key
    }
    T sample = RecordVariants.sample(rowType(codec));

    assertThat(hashes).isNotEmpty().doesNotContainValue(codec.hash(sample, hasher));
  }
}
