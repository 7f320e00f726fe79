package org.consulkv.interop.snapshot;

import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.Quoting;
import org.consulkv.mesh.ca.CaSettings;
import org.consulkv.mesh.ca.PortableAuthority;
import org.consulkv.mesh.ca.PortableAuthority.Root;
import org.consulkv.mesh.ca.PublicCertificate;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.StateImage;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaTable;
import org.jspecify.annotations.Nullable;

/// The records of Consul's certificate authority: its roots, the keys of the built-in provider, and
/// its configuration. An instance collects those of one file.
///
/// Threading: confined to one thread.
final class AuthorityRecords {
  /// The subject of the line in a report, whether the authority is included or omitted.
  static final String SUBJECT = "certificate authority";

  private static final int MAX_RECORDS = 1000;
  private static final String ROOTS_INDEX = "connect-ca-roots";
  private static final String KEYS_INDEX = "connect-ca-builtin";

  /// The last serial number that Consul has used.
  static final String SERIAL_INDEX = "connect-ca-builtin-serial";

  /// Consul finds the key under an id that depends on the settings that describe the root. These
  /// are the ids in its snapshots without such settings, so an export has none.
  private static final String PRIMARY_KEY_ID =
      "07:80:c8:de:f6:41:86:29:8f:9c:b8:17:d6:48:c2:d5:c5:5c:7f:0c:03:f7:cf:97:5a:a7:c1:68:aa:23:ae:81";

  private static final String SECONDARY_KEY_ID =
      "ad:4a:c6:ab:ef:63:c9:60:1a:51:7f:19:62:e3:e9:d9:0e:76:55:10:6e:74:24:69:28:a1:6c:b8:b9:8f:fd:89";

  private final List<Root> roots = new ArrayList<>();
  private final List<ProviderKey> keys = new ArrayList<>();
  private @Nullable List<String> intermediates;
  private String provider = "";
  private String clusterId = "";
  private Fields config = Fields.NONE;
  private long createIndex;
  private long modifyIndex;

  private record ProviderKey(String privateKey, String root, String intermediate) {}

  void root(RecordFields in) {
    in.ignore("ID", "Name", "SerialNumber", "SigningKeyID", "ExternalTrustDomain", "NotBefore");
    in.ignore("NotAfter", "PrivateKeyType", "PrivateKeyBits");
    var root = new Root(in.text("RootCert"), in.time("RotatedOutAt"));
    List<String> certificates = in.texts("IntermediateCerts");
    long created = in.createIndex();
    if (in.flag("Active")) {
      roots.addFirst(root);
      intermediates = certificates;
      createIndex = created;
    } else {
      roots.add(root);
    }
    count(in);
  }

  void key(RecordFields in) {
    in.ignore("ID", "CreateIndex", "SerialIndex");
    keys.add(
        new ProviderKey(in.text("PrivateKey"), in.text("RootCert"), in.text("IntermediateCert")));
    count(in);
  }

  void configuration(RecordFields in) {
    in.ignore("CreateIndex", "ForceWithoutCrossSigning", "State");
    provider = in.text("Provider");
    clusterId = in.text("ClusterID");
    config = in.document("Config");
    count(in);
  }

  private void count(RecordFields in) {
    modifyIndex = Math.max(modifyIndex, in.modifyIndex());
    if (roots.size() + keys.size() > MAX_RECORDS) {
      throw new IllegalArgumentException("too many records of the certificate authority");
    }
  }

  /// Writes the authority of the file, or reports why the cluster keeps its own.
  ///
  /// @return whether it was written
  boolean writeTo(
      StateImage.Writer out, ConsulImport.Target target, long newIndex, ConversionReport report)
      throws IOException {
    if (roots.isEmpty()) {
      return false;
    }
    // Those who watch the present authority must see a higher index.
    long index = target.state().rows(ServiceCaTable.TABLE).count() > 0 ? newIndex : modifyIndex;
    ServiceCa ca;
    try {
      require(!target.following(), "two running clusters cannot share it");
      ca = collected(report).stored(target.encryption(), Math.min(createIndex, index), index);
    } catch (ApiException | GeneralSecurityException e) {
      report.omit(
          SUBJECT, e.getMessage() + "; the new cluster keeps its own, with another trust domain");
      return false;
    }
    out.start(ServiceCaTable.TABLE, index);
    out.row(ServiceCaTable.TABLE, ca);
    report.include(SUBJECT, 1);
    return true;
  }

  private PortableAuthority collected(ConversionReport report) {
    require(
        provider.equals(CaSettings.PROVIDER),
        "the provider " + Quoting.go(provider) + " is not supported");
    List<String> chain = intermediates;
    if (chain == null) {
      throw unusable("no root is active");
    }
    String active = roots.getFirst().certificate();
    ProviderKey key =
        keys.stream()
            .filter(it ->
                it.intermediate().isEmpty()
                    ? it.root().strip().equals(active.strip())
                    : !chain.isEmpty() && it.intermediate().strip().equals(chain.getLast().strip()))
            .findFirst()
            .orElseThrow(() -> unusable("the snapshot has no key for the active root"));
    Map<String, ConfigValue> known = new LinkedHashMap<>();
    config
        .fields()
        .forEach((name, value) -> {
          if (CaSettings.documentedName(name).isPresent()) {
            known.put(name, value);
          } else {
            report.omit("values of ConnectCAConfig.Config." + name, "the field is not supported");
          }
        });
    return new PortableAuthority(
        clusterId,
        new Fields(known),
        roots,
        chain,
        key.intermediate().isEmpty() ? active : chain.getLast(),
        key.privateKey());
  }

  private static void require(boolean holds, String problem) {
    if (!holds) {
      throw unusable(problem);
    }
  }

  private static ApiException unusable(String problem) {
    return new ApiException(ErrorKind.REFUSED, problem);
  }

  /// Returns the entries of the index table, except [#SERIAL_INDEX].
  static Map<String, Long> indexes(ServiceCa ca) {
    return Map.of(ROOTS_INDEX, ca.modifyIndex(), KEYS_INDEX, ca.modifyIndex());
  }

  /// Returns the records by type, in Consul's order.
  static List<Map.Entry<RecordType, RecordBuilder>> write(
      ServiceCa ca, PortableAuthority portable) {
    List<Map.Entry<RecordType, RecordBuilder>> records = new ArrayList<>();
    for (Root root : portable.roots()) {
      records.add(Map.entry(RecordType.CA_ROOT, write(ca, portable, root)));
    }
    records.add(
        Map.entry(
            RecordType.CA_PROVIDER,
            RecordBuilder.indexed(ca.createIndex(), ca.modifyIndex())
                .with("ID", portable.isSecondary() ? SECONDARY_KEY_ID : PRIMARY_KEY_ID)
                .with("IntermediateCert", portable.isSecondary() ? portable.signer() : "")
                .with("PrivateKey", portable.privateKey())
                .with("RootCert", ca.activeRoot())));
    records.add(
        Map.entry(
            RecordType.CA_CONFIG,
            RecordBuilder.indexed(ca.createIndex(), ca.modifyIndex())
                .with("ClusterID", portable.clusterId())
                .with("Config", portable.config())
                .with("ForceWithoutCrossSigning", false)
                .with("Provider", CaSettings.PROVIDER)
                .with("State", null)));
    return records;
  }

  private static RecordBuilder write(ServiceCa ca, PortableAuthority portable, Root root) {
    PublicCertificate certificate = PublicCertificate.of(root.certificate());
    boolean active = root.certificate().equals(ca.activeRoot());
    return RecordBuilder.indexed(ca.createIndex(), ca.modifyIndex())
        .with("Active", active)
        .with("ExternalTrustDomain", portable.clusterId())
        .with("ID", certificate.id())
        .withTexts("IntermediateCerts", active ? portable.intermediates() : List.of())
        .with("Name", "Consul CA Primary Cert")
        .with("NotAfter", certificate.notAfter())
        .with("NotBefore", certificate.notBefore())
        .with("PrivateKeyBits", certificate.keyBits())
        .with("PrivateKeyType", certificate.keyType())
        .with("RootCert", root.certificate())
        .with(
            "RotatedOutAt",
            root.replacedAt().orElse(Instant.ofEpochSecond(-RecordFields.GO_EPOCH_SECONDS)))
        .with(
            "SerialNumber",
            new RecordBuilder.Unsigned(certificate.x509().getSerialNumber().longValue()))
        .withEach("", "SigningCert", "SigningKey")
        .with(
            "SigningKeyID",
            (active ? PublicCertificate.of(portable.signer()) : certificate).keyId());
  }
}
