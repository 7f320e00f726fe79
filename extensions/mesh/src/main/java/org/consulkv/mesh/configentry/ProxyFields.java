package org.consulkv.mesh.configentry;

import static org.consulkv.mesh.configentry.FieldType.Field.AFTER_1_X;
import static org.consulkv.mesh.configentry.FieldType.Field.always;
import static org.consulkv.mesh.configentry.FieldType.Field.optional;
import static org.consulkv.mesh.configentry.FieldType.Field.since;
import static org.consulkv.mesh.configentry.FieldType.Scalar.FLAG;
import static org.consulkv.mesh.configentry.FieldType.Scalar.INTEGER;
import static org.consulkv.mesh.configentry.FieldType.Scalar.NANOS;
import static org.consulkv.mesh.configentry.FieldType.Scalar.OPAQUE;
import static org.consulkv.mesh.configentry.FieldType.Scalar.TEXT;
import static org.consulkv.mesh.configentry.FieldType.struct;

import org.consulkv.mesh.configentry.FieldType.ListOf;
import org.consulkv.mesh.configentry.FieldType.MapOf;
import org.consulkv.mesh.configentry.FieldType.Struct;
import org.consulkv.mesh.configentry.FieldType.Zero;

/// Parts of [ConfigKinds] that only proxies interpret. Servers store and return them.
final class ProxyFields {
  private static final ListOf TEXTS = new ListOf(TEXT);

  static final Struct HEADER_CHANGES =
      struct(
          optional("Add", new MapOf(TEXT)),
          optional("Set", new MapOf(TEXT)),
          optional("Remove", TEXTS));

  static final Struct PASSIVE_HEALTH_CHECK =
      struct(
          optional("Interval", NANOS),
          optional("MaxFailures", INTEGER),
          since(AFTER_1_X, "Consecutive5xx", INTEGER),
          since(AFTER_1_X, "ConsecutiveGatewayFailure", INTEGER),
          since(14, "EnforcingConsecutive5xx", INTEGER).with(Zero.KEPT),
          since(AFTER_1_X, "EnforcingConsecutiveGatewayFailure", INTEGER).with(Zero.KEPT),
          since(16, "MaxEjectionPercent", INTEGER).with(Zero.KEPT),
          since(16, "BaseEjectionTime", NANOS).with(Zero.KEPT));

  static final Struct LIMITS =
      struct(
          optional("MaxConnections", INTEGER).with(Zero.ANSWERED),
          optional("MaxPendingRequests", INTEGER).with(Zero.ANSWERED),
          optional("MaxConcurrentRequests", INTEGER).with(Zero.ANSWERED),
          optional("PassiveHealthCheck", PASSIVE_HEALTH_CHECK));

  static final Struct EXTENSION =
      struct(
          optional("Name", TEXT),
          optional("Required", FLAG),
          optional("Arguments", OPAQUE),
          optional("ConsulVersion", TEXT),
          optional("EnvoyVersion", TEXT));

  static final Struct ACCESS_LOGS =
      struct(
          optional("Enabled", FLAG),
          optional("DisableListenerLogs", FLAG),
          optional("Type", TEXT),
          optional("Path", TEXT),
          optional("JSONFormat", TEXT),
          optional("TextFormat", TEXT));

  static final Struct SDS = struct(optional("ClusterName", TEXT), optional("CertResource", TEXT));

  static final Struct GATEWAY_TLS =
      struct(
          always("Enabled", FLAG),
          since(11, "SDS", SDS),
          since(12, "TLSMinVersion", TEXT),
          since(12, "TLSMaxVersion", TEXT),
          since(12, "CipherSuites", TEXTS));

  static final Struct TLS_VERSIONS =
      struct(
          optional("TLSMinVersion", TEXT),
          optional("TLSMaxVersion", TEXT),
          optional("CipherSuites", TEXTS),
          since(AFTER_1_X, "ECDHCurves", TEXTS));

  static final Struct MESH_HTTP =
      struct(
          optional("SanitizeXForwardedClientCert", FLAG),
          since(
              21,
              "Incoming",
              struct(
                  optional(
                      "RequestNormalization",
                      struct(
                          optional("InsecureDisablePathNormalization", FLAG),
                          optional("MergeSlashes", FLAG),
                          optional("PathWithEscapedSlashesAction", TEXT),
                          optional("HeadersWithUnderscoresAction", TEXT))))));

  private ProxyFields() {}
}
