package org.consulkv.mesh.ca;

import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXTS;
import static org.consulkv.server.format.json.JsonTypes.TEXT_MAP;
import static org.consulkv.server.format.json.JsonTypes.TIME;
import static org.consulkv.server.format.json.JsonTypes.UNSIGNED;

import java.util.List;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.FieldOption;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.connect.ServiceCa;

/// The JSON of the certificate authority for services.
public final class CaJson {
  public static final JsonMapping<CaConfiguration> CONFIGURATION =
      JsonMapping.of(CaConfiguration.class)
          .field("Provider")
          .field("Config", ConfigJson.TREE)
          .computed("State", TEXT_MAP, _ -> null)
          .field(
              "ForceWithoutCrossSigning", "force", FieldOption.alias("force_without_cross_signing"))
          .indexes()
          .accepts("State", "ClusterID");

  /// One root of an authority.
  public record Root(ServiceCa ca, String pem, PublicCertificate certificate) {
    boolean isActive() {
      return pem.equals(ca.activeRoot());
    }

    String signingKeyId() {
      return (isActive() ? PublicCertificate.of(ca.signer().certificate()) : certificate).keyId();
    }
  }

  public static final JsonMapping<Root> ROOT =
      JsonMapping.of(Root.class)
          .field("ID", "certificate.id")
          .computed("Name", TEXT, _ -> "Consul CA Root Cert")
          // Clients decode it into 64 bits.
          .computed(
              "SerialNumber", UNSIGNED, it -> it.certificate().x509().getSerialNumber().longValue())
          .computed("SigningKeyID", TEXT, Root::signingKeyId)
          .computed("ExternalTrustDomain", TEXT, it -> it.ca().trustDomain().replace(".consul", ""))
          .computed("NotBefore", TIME, it -> it.certificate().notBefore())
          .computed("NotAfter", TIME, it -> it.certificate().notAfter())
          .field("RootCert", "pem")
          .computed(
              "IntermediateCerts",
              TEXTS,
              it -> it.isActive() ? it.ca().signer().chain() : null,
              EMPTY_AS_NULL)
          .computed("Active", FLAG, Root::isActive)
          .computed("PrivateKeyType", TEXT, it -> it.certificate().keyType())
          .computed("PrivateKeyBits", INT32, it -> it.certificate().keyBits())
          .field("CreateIndex", "ca.createIndex")
          .field("ModifyIndex", "ca.modifyIndex");

  public static final JsonMapping<ServiceCa> ROOTS =
      JsonMapping.of(ServiceCa.class)
          .computed("ActiveRootID", TEXT, ca -> PublicCertificate.of(ca.activeRoot()).id())
          .field("TrustDomain")
          .computed("Roots", ROOT.list(), CaJson::roots);

  private CaJson() {}

  private static List<Root> roots(ServiceCa ca) {
    return ca.roots().stream()
        .map(root -> new Root(ca, root.certificate(), PublicCertificate.of(root.certificate())))
        .toList();
  }
}
