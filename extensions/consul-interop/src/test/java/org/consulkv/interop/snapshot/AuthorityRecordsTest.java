package org.consulkv.interop.snapshot;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.mesh.ca.PortableAuthority;
import org.consulkv.mesh.ca.PortableAuthority.Root;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.pki.KeyPairs;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaCommand;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.store.Store;
import org.consulkv.testkit.tier.IntegrationTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AuthorityRecordsTest {
  private static final String CLUSTER = "ad7cd692-d714-3803-da70-5574e502e9a1";
  private static final KeyEncryption SECRET = new KeyEncryption(List.of("A".repeat(43) + "="));
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private final Store store = new Store();

  private ConversionReport restore(byte[] state, boolean following, KeyEncryption encryption)
      throws IOException {
    var image = new ByteArrayOutputStream();
    var target = new ConsulImport.Target(store.snapshot(), following, Set.of(), encryption);
    ConversionReport report = ConsulImport.convert(new ByteArrayInputStream(state), target, image);
    store.restore(new ByteArrayInputStream(image.toByteArray()));
    return report;
  }

  private Optional<ServiceCa> stored() {
    return ServiceCaTable.get(store.snapshot(), WatchSet.NONE).value();
  }

  private byte[] export(KeyEncryption encryption) throws IOException {
    var out = new ByteArrayOutputStream();
    ConsulExport.write(store.snapshot(), encryption, ConsulExport.Target.DEFAULT, out);
    return out.toByteArray();
  }

  /// The records of the authority, without their indexes and the encoding of an unset time.
  private static List<Map<String, @Nullable Object>> records(byte[] state) throws IOException {
    List<Map<String, @Nullable Object>> records = new ArrayList<>();
    var reader = new RecordReader(new ByteArrayInputStream(state));
    while (reader.next()) {
      if (RecordType.label(reader.type()).startsWith("ConnectCA")
          && reader.value() instanceof MsgMap record) {
        Map<String, @Nullable Object> fields = new HashMap<>(record.entries());
        RecordFields in = RecordFields.of(record);
        List.of("NotBefore", "NotAfter", "RotatedOutAt").forEach(it -> fields.put(it, in.time(it)));
        fields.put("Config", in.document("Config").fields());
        fields.keySet().removeAll(Set.of("CreateIndex", "ModifyIndex"));
        records.add(fields);
      }
    }
    return records;
  }

  @Test
  void keepsTheRecordedAuthorityInBothDirectionsAndEncryptsItsKeyInBetween() throws IOException {
    byte[] recorded = ConsulFormatTest.recorded();
    assertThat(restore(recorded, false, SECRET).included()).containsKey("certificate authority");
    ServiceCa ca = stored().orElseThrow();
    assertThat(ca.trustDomain()).isEqualTo(CLUSTER + ".consul");
    assertThat(ca.modifyIndex()).isEqualTo(12);
    assertThat(ca.signer().encryptionKeyId()).isNotEmpty();

    assertThat(records(export(SECRET))).hasSize(3).isEqualTo(records(recorded));
    assertThat(records(export(KeyEncryption.NONE))).isEmpty();
    assertThat(ConsulExport.omissions(store.snapshot(), KeyEncryption.NONE).omitted().keySet())
        .singleElement()
        .asString()
        .contains("connect.ca_encryption_keys");

    restore(recorded, false, SECRET);
    assertThat(stored().orElseThrow().modifyIndex()).isEqualTo(store.snapshot().index());
  }

  private static String certify(String issuer, KeyPair signer, String name, KeyPair subject)
      throws GeneralSecurityException {
    return Issuer.of(issuer, signer)
        .sign(
            CertificateRequest.ofAuthority(name, Duration.ofDays(99)),
            subject.getPublic(),
            () -> NOW);
  }

  private void store(ServiceCa ca) {
    store.apply(List.of(CommandCodec.encode(new ServiceCaCommand.Replace(ca))));
  }

  @ParameterizedTest
  @CsvSource({"ec, 384, false", "rsa, 2048, false", "ec, 256, true"})
  @IntegrationTier
  void keepsReplacedRootsAndIntermediates(String type, int bits, boolean secondary)
      throws Exception {
    KeyPair old = Issuer.newKeys();
    KeyPair signer = KeyPairs.generate(type, bits);
    KeyPair active = secondary ? Issuer.newKeys() : signer;
    String root = certify("new", active, "new", active);
    String crossSigned = certify("old", old, "new", active);
    String own = secondary ? certify("new", active, "dc2", signer) : root;
    var portable =
        new PortableAuthority(
            CLUSTER,
            Fields.NONE.with("leaf_cert_ttl", new Text("2h")),
            List.of(
                new Root(root, Optional.empty()),
                new Root(certify("old", old, "old", old), Optional.of(NOW))),
            secondary ? List.of(crossSigned, own) : List.of(crossSigned),
            own,
            Issuer.pem(signer.getPrivate()));
    ServiceCa ca = portable.stored(KeyEncryption.NONE, 0, 0);
    assertThat(ca.roots())
        .map(ServiceCa.Root::trustedUntilMillis)
        .containsExactly(0L, NOW.plus(Duration.ofHours(4)).toEpochMilli());
    assertThat(ca.signer().chain().getFirst()).isEqualTo(secondary ? own : crossSigned);
    assertThat(ca.config().has("PrivateKey")).isFalse();
    store(ca);

    assertThat(restore(export(KeyEncryption.NONE), false, KeyEncryption.NONE).omitted()).isEmpty();

    ServiceCa restored = stored().orElseThrow();
    assertThat(restored.roots()).isEqualTo(ca.roots());
    assertThat(restored.config()).isEqualTo(ca.config());
    assertThat(restored.signer().chain()).isEqualTo(ca.signer().chain());
    assertThat(
            KeyPairs.parse(PortableAuthority.of(restored, SECRET).orElseThrow().privateKey())
                .getPublic())
        .isEqualTo(signer.getPublic());
  }

  /// Each change keeps the length, and so the structure of the file.
  @ParameterizedTest
  @CsvSource({
    "Provider¦consul, Provider¦aws-pc, the provider \"aws-pc\" is not supported",
    "ActiveÃ, ActiveÂ, no root is active",
    "BEGIN EC PRIVATE, BEGIN XY PRIVATE, PrivateKey: ",
    "LeafCertTTL£72h, LeafCertTTL£72s, leaf cert TTL must be"
  })
  void reportsWhyTheClusterKeepsItsOwnAuthority(String part, String changed, String reason)
      throws IOException {
    restore(ConsulFormatTest.recorded(), false, KeyEncryption.NONE);
    Optional<ServiceCa> own = stored();
    byte[] state =
        new String(ConsulFormatTest.recorded(), ISO_8859_1)
            .replace(part, changed)
            .getBytes(ISO_8859_1);

    ConversionReport report = restore(state, false, KeyEncryption.NONE);

    assertThat(report.included()).doesNotContainKey("certificate authority");
    assertThat(report.omitted().keySet())
        .anyMatch(line -> line.startsWith("certificate authority: ") && line.contains(reason));
    assertThat(stored()).isEqualTo(own);
  }

  @Test
  void aClusterThatFollowsDoesNotShareTheAuthority() throws IOException {
    assertThat(restore(ConsulFormatTest.recorded(), true, SECRET).omitted().keySet())
        .anyMatch(line -> line.startsWith("certificate authority: two running clusters"));
    assertThat(stored()).isEmpty();
  }
}
