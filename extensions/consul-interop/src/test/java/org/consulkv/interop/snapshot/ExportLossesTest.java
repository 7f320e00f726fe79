package org.consulkv.interop.snapshot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.UUID;
import org.consulkv.mesh.configentry.ConfigEntries;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.discovery.catalog.CatalogJson;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.state.Snapshot;
import org.consulkv.state.StateImage;
import org.consulkv.state.StateVersion;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExportLossesTest {
  private static Snapshot state(RecordType type, Object... records) throws IOException {
    var file = new ByteArrayOutputStream();
    RecordBuilder.encode(RecordBuilder.of("LastIndex", 9)).writeTo(file);
    for (Object record : records) {
      file.write(type.number);
      RecordBuilder.encode(record).writeTo(file);
    }
    var store = new Store();
    var image = new ByteArrayOutputStream();
    var target = ConsulImport.Target.replacing(store.snapshot(), KeyEncryption.NONE);
    var _ = ConsulImport.convert(new ByteArrayInputStream(file.toByteArray()), target, image);
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    return store.snapshot();
  }

  private static Snapshot entry(String kind, String fields) throws Exception {
    String json = "{'Kind':'%s',%s}".formatted(kind, fields).replace('\'', '"');
    var entry = ConfigEntries.parse(ConfigJson.read(json.getBytes(UTF_8)));
    return state(RecordType.CONFIG_ENTRY, ConfigRecords.write(entry));
  }

  private static RecordBuilder withId(int id) {
    return RecordBuilder.of("ID", new UUID(1, id).toString());
  }

  private static void export(Snapshot state, int minor) {
    new ConsulExport.Target(minor, false).requireSupport(state);
  }

  private static void assertNeeds(int minor, Snapshot state, String field) {
    assertThatThrownBy(() -> export(state, minor - 1)).hasMessageContaining(field);
    export(state, minor);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          12 | TLSMinVersion | mesh | 'TLS':{'Incoming':{'TLSMinVersion':'TLSv1_3'}}
          21 | HTTP.Incoming | mesh | 'HTTP':{'Incoming':{'RequestNormalization':{'MergeSlashes':true}}}
          15 | EnvoyExtensions | proxy-defaults | 'EnvoyExtensions':[{'Name':'builtin/lua'}]
          12 | Listeners.TLS | ingress-gateway | 'Name':'g','Listeners':[{'Port':1,'TLS':{'Enabled':true},'Services':[{'Name':'a'}]}]
          """)
  void refusesAnEntryWhoseProtectionTheReleaseLacks(
      int minor, String field, String kind, String fields) throws Exception {
    assertNeeds(minor, entry(kind, fields), field);
  }

  @Test
  void refusesAnIntentionWhoseConditionTheReleaseLacks() throws Exception {
    String fields =
        "'Name':'db','Sources':[{'Name':'a','Permissions':[{'Action':'allow','HTTP':{'Header':[{'Name':'r','Contains':'a'}]}}]}]";

    assertNeeds(21, entry("service-intentions", fields), "Contains");
  }

  @Test
  void refusesAnAuthMethodWhoseTokensWouldNotExpire() throws IOException {
    var method =
        RecordBuilder.of("Name", "m")
            .with("Type", "kubernetes")
            .with("MaxTokenTTL", Duration.ofHours(1));

    assertNeeds(8, state(RecordType.AUTH_METHOD, method), "MaxTokenTTL");
  }

  @Test
  void refusesARuleForTheMeshOnlyIfItRestrictsAnOperator() throws IOException {
    var reader = withId(1).with("Name", "a").with("Rules", "mesh = \"read\"");
    var operator = withId(2).with("Name", "b").with("Rules", "operator = \"write\"");

    export(state(RecordType.POLICY, reader), 10);
    assertNeeds(11, state(RecordType.POLICY, reader, operator), "mesh");
  }

  @Test
  void refusesToOmitABoundPolicyIfLoginsWouldStillSucceed() throws IOException {
    var policy = withId(1).with("AuthMethod", "m").with("BindType", "policy");
    var role = withId(2).with("AuthMethod", "m").with("BindType", "role");

    export(state(RecordType.BINDING_RULE, policy), 10);
    Snapshot both = state(RecordType.BINDING_RULE, policy, role);
    assertThatThrownBy(() -> export(both, 21)).hasMessageContaining("BindType");
  }

  private static Snapshot imported(Service proxy) throws IOException {
    var file = new ByteArrayOutputStream();
    RecordBuilder.encode(RecordBuilder.of("LastIndex", 9)).writeTo(file);
    file.write(RecordType.REGISTER.number);
    RecordBuilder.encode(RecordBuilder.of("Node", "n").with("Service", CatalogRecords.write(proxy)))
        .writeTo(file);
    var store = new Store();
    var empty = new ByteArrayOutputStream();
    new StateImage.Writer(empty, StateVersion.latest(), 1, 1).finish();
    store.restore(new ByteArrayInputStream(empty.toByteArray()));
    var image = new ByteArrayOutputStream();
    var target = ConsulImport.Target.replacing(store.snapshot(), KeyEncryption.NONE);
    ConversionReport report =
        ConsulImport.convert(new ByteArrayInputStream(file.toByteArray()), target, image);
    assertThat(report.omitted()).isEmpty();
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    return store.snapshot();
  }

  @Test
  void carriesTheEnvoySettingsOfAProxyOnlyToReleasesThatHaveThem() throws Exception {
    String json =
        """
        {"ID":"p","Service":"p","Kind":"connect-proxy","Port":1,"Proxy":{"DestinationServiceName":"d",
         "MutualTLSMode":"strict","AccessLogs":{"Enabled":true},"EnvoyExtensions":[{"Name":"e","Arguments":{"a":"b"}}]}}
        """;
    Service proxy = CatalogJson.SERVICE.read(json.getBytes(UTF_8));

    Snapshot later = imported(proxy);

    assertThat(later.rows(CatalogTables.SERVICES).toList())
        .extracting(Service::mesh)
        .containsExactly(proxy.mesh());
    assertNeeds(15, later, "EnvoyExtensions");
  }

  @Test
  void reportsAHarmlessLoss() throws Exception {
    Snapshot state = entry("service-resolver", "'Name':'a','RequestTimeout':'1s'");

    export(state, 10);
    assertThat(ConsulExport.Target.DEFAULT.omissions(state, KeyEncryption.NONE).omitted().keySet())
        .singleElement()
        .asString()
        .startsWith("RequestTimeout of service-resolver");
  }
}
