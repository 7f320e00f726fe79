package org.consulkv.interop.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.tar.Tar;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclTables;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.CheckHistory;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.SessionTable;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.fuzz.Corpus;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ConsulFormatTest {
  private static final String ID = "12345678-0000-4000-8000-000000000001";

  private final Store store = new Store();

  static byte[] recorded() throws IOException {
    try (InputStream tar =
        new GZIPInputStream(
            Files.newInputStream(Corpus.file("tests/conformance/snapshots/consul-1.10.12.snap")))) {
      long meta = Tar.readHeader(tar).orElseThrow().size();
      tar.skipNBytes(meta);
      Tar.skipPadding(tar, meta);
      return tar.readNBytes((int) Tar.readHeader(tar).orElseThrow().size());
    }
  }

  private static byte[] file(int type, Object... records) {
    Bytes file = RecordBuilder.encode(RecordBuilder.of("LastIndex", 9));
    for (Object record : records) {
      file =
          file.concat(Bytes.owning(new byte[] {(byte) type})).concat(RecordBuilder.encode(record));
    }
    return file.toArray();
  }

  private ConversionReport restore(byte[] state) throws IOException {
    return restore(state, ConsulImport.Target.replacing(store.snapshot(), KeyEncryption.NONE));
  }

  private ConversionReport restore(byte[] state, ConsulImport.Target target) throws IOException {
    var image = new ByteArrayOutputStream();
    ConversionReport report = ConsulImport.convert(new ByteArrayInputStream(state), target, image);
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    return report;
  }

  @Test
  void printsTheSameKeysForBothFormats() throws IOException {
    var ofConsul = new ByteArrayOutputStream();
    assertThat(RecordPrinter.print(new ByteArrayInputStream(recorded()), ofConsul)).isEmpty();
    restore(recorded());
    var image = new ByteArrayOutputStream();
    StateImage.write(store.snapshot(), 0, image);
    var ofOurs = new ByteArrayOutputStream();
    RecordPrinter.print(new ByteArrayInputStream(image.toByteArray()), ofOurs);

    String text = ofConsul.toString(StandardCharsets.UTF_8);
    List<String> keys = text.lines().filter(line -> line.endsWith("\"Type\":\"KVS\"}")).toList();
    assertThat(keys)
        .isNotEmpty()
        .allMatch(line -> line.matches(".*\"Value\":(null|\"[\\w+/=]*\").*"));
    assertThat(text).containsPattern("\"CreateTime\":\"20\\d\\d-");
    assertThat(ofOurs.toString(StandardCharsets.UTF_8).lines()).containsAll(keys);
  }

  @Test
  void omitsANodeWithTheNameOfTheVirtualOneAndAllThatDependsOnIt() throws IOException {
    var node = RecordBuilder.of("Node", "_Agentless").with("Address", "10.0.0.1");
    var file = new ByteArrayOutputStream();
    file.write(
        file(
            RecordType.REGISTER.number,
            node.with("Service", RecordBuilder.of("ID", "s").with("Service", "s"))));
    file.write(RecordType.SESSION.number);
    RecordBuilder.encode(
            RecordBuilder.of("ID", ID).with("Node", "_Agentless").with("Behavior", "release"))
        .writeTo(file);
    file.write(RecordType.KEY.number);
    RecordBuilder.encode(RecordBuilder.of("Key", "lock").with("Session", ID)).writeTo(file);
    file.write(RecordType.QUERY.number);
    RecordBuilder.encode(RecordBuilder.of("ID", ID).with("Session", ID)).writeTo(file);

    ConversionReport report = restore(file.toByteArray());

    assertThat(report.lostProtections()).hasSize(2).allMatch(line -> line.contains("is reserved"));
    assertThat(report.included()).containsOnlyKeys("keys");
    assertThat(store.snapshot().rows(KvTable.TABLE).toList())
        .singleElement()
        .matches(key -> key.session().isEmpty());
  }

  private byte[] export() throws IOException {
    var out = new ByteArrayOutputStream();
    ConsulExport.write(store.snapshot(), KeyEncryption.NONE, ConsulExport.Target.DEFAULT, out);
    return out.toByteArray();
  }

  private static List<String> records(byte[] state) throws IOException {
    var reader = new RecordReader(new ByteArrayInputStream(state));
    List<String> records = new ArrayList<>(List.of(exact(reader.value())));
    while (reader.next()) {
      records.add(RecordType.label(reader.type()) + " " + exact(reader.value()));
    }
    return records;
  }

  /// Differs for all values, except in the order of maps, which is random in Go.
  private static String exact(@Nullable Object value) {
    return switch (value) {
      case MsgMap map ->
          map.names().stream()
                  .sorted()
                  .map(name -> name + "=" + exact(map.entries().get(name)))
                  .toList()
              + "m";
      case List<?> list -> list.stream().map(ConsulFormatTest::exact).toList().toString();
      case Bytes bytes -> "'" + new String(bytes.shared(), StandardCharsets.ISO_8859_1) + "'";
      case null, default -> String.valueOf(value);
    };
  }

  @Test
  void writesTheRecordedFileAgainRecordByRecord() throws IOException {
    ConversionReport report = restore(recorded());
    List<String> expected = records(recorded());
    expected.removeIf(
        Pattern.compile(
                "^(ConnectCA|FederationState|ChunkingState|Index"
                    + " \\[Key='(connect-|federation-|system-))")
            .asPredicate());
    expected.replaceAll(
        record -> record.startsWith("SystemMetadata") ? record.replace("=13", "=346") : record);

    List<String> written = records(export());
    // AuthorityRecordsTest compares these.
    written.removeIf(Pattern.compile("^(ConnectCA|Index \\[Key='connect-)").asPredicate());

    for (int i = 0; i < expected.size(); i++) {
      assertThat(written.get(i)).isEqualTo(expected.get(i));
    }
    assertThat(written).hasSameSizeAs(expected).hasSizeGreaterThan(350);
    assertThat(report.omitted().keySet())
        .map(line -> line.substring(0, line.indexOf(':')))
        .containsExactly("federation states");
    assertThat(ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE).omitted()).isEmpty();
  }

  @Test
  void followingEndsSessionsAndTheOldMembership() throws IOException {
    restore(
        recorded(), new ConsulImport.Target(store.snapshot(), true, Set.of(), KeyEncryption.NONE));
    Snapshot state = store.snapshot();
    assertThat(state.rows(SessionTable.TABLE).count()).isZero();
    assertThat(KvQueries.list(state, WatchSet.NONE, Key.of("lock/")).value())
        .containsExactly(
            new KvEntry(
                Key.of("lock/b"),
                Bytes.utf8("holder2"),
                0,
                1,
                null,
                333,
                346 + ConsulImport.INDEX_GAP));
    assertThat(state.rows(CatalogTables.SERVICES).toList())
        .map(Service::id)
        .containsExactly("web-1", "web-2", "db-1");
    assertThat(state.rows(CatalogTables.CHECKS).toList())
        .map(Check::id)
        .containsExactly("node-up", "web-http", "service:db-1");
  }

  @Test
  void everyImportedOrKeptCheckHasAHistory() throws IOException {
    restore(recorded());
    List<Check> checks = store.snapshot().rows(CatalogTables.CHECKS).toList();
    List<CheckHistory> expected = checks.stream().map(CheckHistory::undated).toList();

    assertThat(store.snapshot().rows(CheckHistory.TABLE).toList()).isEqualTo(expected).isNotEmpty();
    assertThat(store.snapshot().lastIndex(CheckHistory.TABLE))
        .isGreaterThanOrEqualTo(store.snapshot().lastIndex(CatalogTables.CHECKS));

    String member = checks.getFirst().node();
    restore(
        file(2),
        new ConsulImport.Target(store.snapshot(), true, Set.of(member), KeyEncryption.NONE));
    assertThat(store.snapshot().rows(CheckHistory.TABLE).toList())
        .isEqualTo(expected.stream().filter(row -> row.node().equals(member)).toList());
  }

  @Test
  void keepsAccessControlIfTheSnapshotHasNoTokens() throws IOException {
    restore(recorded());
    restore(file(2, RecordBuilder.of("Key", "a")));
    assertThat(store.keys()).isEqualTo(1);
    assertThat(store.snapshot().rows(AclTables.TOKENS).count()).isEqualTo(4);
    assertThat(AclQueries.resetIndex(store.snapshot())).hasValue(5);
  }

  @Test
  void reportsWhatLaterReleasesAdd() throws IOException {
    assertThat(restore(file(35, RecordBuilder.of("Name", "peer"))).omitted())
        .containsOnlyKeys("records of type 35: the type is not supported");
    assertThat(
            restore(
                    file(
                        2,
                        RecordBuilder.of("Key", "a")
                            .with("New", 1)
                            .with("Unused", "")
                            .with("Partition", "default")))
                .omitted())
        .containsOnlyKeys("values of KVS.New: the field is not supported");
    assertThat(store.keys()).isEqualTo(1);
    assertThat(restore(file(2, RecordBuilder.of("Key", "a").with("Namespace", "team"))).omitted())
        .containsOnlyKeys("KVS records: namespaces, partitions and peers are not supported");
    assertThat(store.keys()).isZero();
  }

  @Test
  void omitsAConfigurationEntryOnlyIfItUsesAnUnknownSetting() throws IOException {
    for (String mode : List.of("", "strict")) {
      Bytes entry =
          RecordBuilder.encode("service-defaults")
              .concat(
                  RecordBuilder.encode(
                      RecordBuilder.of(
                          "Entry", RecordBuilder.of("Name", "web").with("FutureMode", mode))));
      String omitted = restore(file(22, entry)).lostProtections().toString();
      assertThat(store.snapshot().rows(ConfigTable.TABLE).count())
          .isEqualTo(mode.isEmpty() ? 1 : 0);
      assertThat(omitted).matches(mode.isEmpty() ? "\\[]" : ".*service-defaults/web.*FutureMode.*");
    }
  }

  @Test
  void convertsIntentionsOfOlderReleases() throws IOException {
    restore(
        file(
            12,
            RecordBuilder.indexed(3, 4)
                .with("ID", ID)
                .with("SourceName", "web")
                .with("DestinationName", "db")
                .with("Action", "deny")
                .with("CreatedAt", Instant.ofEpochSecond(5))));
    restore(export());
    Fields source =
        store
            .snapshot()
            .rows(ConfigTable.TABLE)
            .toList()
            .getFirst()
            .data()
            .objects("Sources")
            .getFirst();
    assertThat(Stream.of("Name", "Action", "LegacyID", "LegacyCreateTime").map(source::text))
        .containsExactly("web", "deny", ID, "1970-01-01T00:00:05Z");
  }

  @Test
  void keepsIntentionsWhoseDestinationsDifferInCase() throws IOException {
    restore(file(12, denial("a", "db"), denial("b", "DB").with("DestinationNS", "default")));
    assertThat(store.snapshot().rows(ConfigTable.TABLE).toList())
        .flatMap(entry -> entry.data().objects("Sources"))
        .map(source -> source.text("Name"))
        .containsExactly("a", "b");
  }

  private static RecordBuilder denial(String source, String destination) {
    return RecordBuilder.of("SourceName", source)
        .with("DestinationName", destination)
        .with("Action", "deny");
  }

  @Test
  void tellsLostProtectionsFromOtherOmissions() throws IOException {
    RecordBuilder policy =
        RecordBuilder.of("ID", ID)
            .with("Name", "p")
            .with("Syntax", 1)
            .with("Rules", "typo = 1\nnamespace \"default\" { acl = \"deny\" }");
    assertThat(restore(file(19, policy)).lostProtections())
        .containsExactly(
            "rules of policy p: namespace has no effect",
            "values of ACLPolicy.Syntax: the field is not supported");
    assertThat(restore(file(2, RecordBuilder.of("Key", "a").with("New", 1))).lostProtections())
        .isEmpty();
  }

  private Set<String> omittedOnExport(int type, RecordBuilder record) throws IOException {
    restore(file(type, record));
    return ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE).omitted().keySet();
  }

  @Test
  void reportsAndOmitsBindingRulesForPolicies() throws IOException {
    restore(
        file(25, RecordBuilder.of("ID", ID).with("AuthMethod", "m").with("BindType", "policy")));
    assertThat(ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE).omitted())
        .containsOnlyKeys("binding rules for policies: Consul 1.10 does not support them");
    assertThat(records(export())).noneMatch(record -> record.startsWith("ACLBindingRule"));
  }

  @Test
  void savesAKeyWithoutItsChecksAndReportsThat() throws IOException {
    restore(file(2, RecordBuilder.of("Key", "backend")));
    var own = new Binding.OwnCheck("n", "tcp", "h:1", Bytes.EMPTY, Duration.ZERO, "critical");
    var bind =
        new ExtendedKvCommand.Bind(Key.of("backend"), new Binding(List.of(), own, Duration.ZERO));
    store.apply(List.of(CommandCodec.encode(bind)));

    assertThat(ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE).omitted())
        .containsOnlyKeys("checks of keys: the keys are saved, also those that are not passing");
    assertThat(records(export())).anyMatch(record -> record.contains("backend"));
  }

  @Test
  void reportsThatConsulHasNoOidcLogin() throws IOException {
    assertThat(omittedOnExport(27, RecordBuilder.of("Name", "m").with("Type", "oidc")))
        .singleElement()
        .asString()
        .startsWith("logins with auth methods of type oidc");
  }

  @Test
  void reportsThatConsulHasNoFailoverTargets() throws IOException {
    RecordBuilder failover =
        RecordBuilder.of("Targets", List.of(RecordBuilder.of("Datacenter", "dc2")));
    assertThat(
            omittedOnExport(
                7,
                RecordBuilder.of("ID", ID).with("Service", RecordBuilder.of("Failover", failover))))
        .singleElement()
        .asString()
        .startsWith("failover targets");
  }

  @Test
  void reportsWhatConsulCannotHold() throws IOException {
    restore(
        file(
            23,
            RecordBuilder.of("ID", ID)
                .with("Name", "r")
                .with(
                    "TemplatedPolicies",
                    List.of(RecordBuilder.of("TemplateName", "builtin/dns")))));
    assertThat(ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE).omitted())
        .containsOnlyKeys("templated policies of roles: Consul 1.10 does not support them");
  }

  private static RecordBuilder instance(String node, String id, String service) {
    return RecordBuilder.of("Node", node)
        .with("Service", RecordBuilder.of("ID", id).with("Service", service));
  }

  @Test
  void reportsAndOmitsInvalidNamesAndRowsThatCollide() throws IOException {
    ConversionReport report =
        restore(
            file(
                RecordType.REGISTER.number,
                instance("host", "s", "db"),
                instance("host", "ſ", "web"),
                instance("host", "x", "db\0x"),
                instance("hoſt", "y", "web"),
                instance("host", "z", "DB")));

    assertThat(store.snapshot().rows(CatalogTables.SERVICES).toList())
        .map(service -> service.name())
        .containsExactly("db", "DB");
    assertThat(report.lostProtections())
        .containsExactly(
            "services \"host/ſ\": the name is another spelling of \"host/s\"",
            "services \"host/x\": Invalid service name: contains the control character U+0000",
            "nodes \"hoſt\": the name is another spelling of \"host\"");
    assertThat(report.omitted())
        .containsKey("the difference between service names: \"DB\", \"db\" are one name");
  }

  @Test
  void reportsRulesThatGrantMoreThanInConsul() throws IOException {
    String rules =
        """
        service_prefix "DB" { policy = "write" } service "db-1" { policy = "deny" }
        node "a" { policy = "write" } node "ab" { policy = "deny" } node "AB" { policy = "deny" }
        """;
    RecordBuilder policy = RecordBuilder.of("ID", ID).with("Name", "p").with("Rules", rules);

    assertThat(restore(file(RecordType.POLICY.number, policy)).lostProtections())
        .containsExactly("the case of the rule service_prefix \"DB\": it also applies to \"db-1\"");
  }

  @Test
  void namesTheInvalidRecordAndField() throws IOException {
    assertThatThrownBy(() -> restore(file(2, RecordBuilder.of("Key", "a").with("Flags", "x"))))
        .hasMessage(
            "invalid record 1 (KVS) at byte 12 of state.bin: field Flags has the wrong type");
    assertThatThrownBy(() -> restore(file(2, RecordBuilder.of("Key", ""))))
        .hasMessageEndingWith("field Key is empty");
    assertThatThrownBy(() -> restore(file(3, RecordBuilder.of("ID", "1"))))
        .hasMessageEndingWith("field ID is not a UUID");
    assertThatThrownBy(() -> restore(file(2, RecordBuilder.indexed(1, -1))))
        .hasMessageEndingWith("field ModifyIndex is out of range");
    assertThatThrownBy(() -> restore(Arrays.copyOf(recorded(), 300_000)))
        .hasMessageContaining("(KVS)")
        .hasMessageEndingWith("unexpected end of file");
  }

  /// Any other exception would stop all servers, if it occurred while the state is loaded.
  @SeededTest(runs = 1)
  void loadsOrRefusesRecordsWithChangedBytes(Gen gen) throws IOException {
    byte[] whole = recorded();
    var reader = new RecordReader(new ByteArrayInputStream(whole));
    Bytes header = Bytes.owning(Arrays.copyOf(whole, reader.bytes()));
    var random = new Random(gen.number());
    int refused = 0;
    for (int at = header.length(); reader.next(); at += reader.bytes()) {
      for (int run = 0; run < (reader.type() == RecordType.KEY.number ? 1 : 20); run++) {
        byte[] record = Arrays.copyOfRange(whole, at, at + reader.bytes());
        record[random.nextInt(record.length)] = (byte) random.nextInt();
        try {
          restore(header.concat(Bytes.owning(record)).toArray());
        } catch (IOException e) {
          refused++;
        }
      }
    }
    assertThat(refused).isGreaterThan(100);
  }
}
