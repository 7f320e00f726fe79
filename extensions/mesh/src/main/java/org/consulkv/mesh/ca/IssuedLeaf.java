package org.consulkv.mesh.ca;

import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import org.consulkv.server.format.json.JsonMapping;

/// The answer to a [LeafRequest].
///
/// @param index higher than that of every earlier certificate
public record IssuedLeaf(LeafRequest request, CaClient.Signed signed, long index) {
  public static final JsonMapping<IssuedLeaf> JSON =
      JsonMapping.of(IssuedLeaf.class)
          .computed("SerialNumber", TEXT, it -> it.certificate().serialNumber())
          .computed("CertPEM", TEXT, it -> String.join("", it.signed().chain()))
          .computed("Service", TEXT, it -> it.request().forAgent() ? "" : it.request().name())
          .computed("ServiceURI", TEXT, it -> it.request().forAgent() ? "" : it.signed().uri())
          .computed("Agent", TEXT, it -> it.request().forAgent() ? it.request().name() : "")
          .computed("AgentURI", TEXT, it -> it.request().forAgent() ? it.signed().uri() : "")
          .computed("ValidAfter", TIME, it -> it.certificate().notBefore())
          .computed("ValidBefore", TIME, it -> it.certificate().notAfter())
          .field("CreateIndex", "index")
          .field("ModifyIndex", "index");

  private PublicCertificate certificate() {
    return PublicCertificate.of(signed.chain().getFirst());
  }
}
