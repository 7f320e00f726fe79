package org.consulkv.server.configentry;

import static org.consulkv.server.configentry.FieldType.Field.always;
import static org.consulkv.server.configentry.FieldType.Field.later;
import static org.consulkv.server.configentry.FieldType.Field.optional;
import static org.consulkv.server.configentry.FieldType.Scalar.DURATION;
import static org.consulkv.server.configentry.FieldType.Scalar.FLAG;
import static org.consulkv.server.configentry.FieldType.Scalar.INTEGER;
import static org.consulkv.server.configentry.FieldType.Scalar.OPAQUE;
import static org.consulkv.server.configentry.FieldType.Scalar.TEXT;
import static org.consulkv.server.configentry.FieldType.struct;

import org.consulkv.server.configentry.FieldType.ListOf;
import org.consulkv.server.configentry.FieldType.MapOf;
import org.consulkv.server.configentry.FieldType.Struct;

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
          optional("Interval", DURATION),
          optional("MaxFailures", INTEGER),
          later("Consecutive5xx", INTEGER),
          later("ConsecutiveGatewayFailure", INTEGER),
          later("EnforcingConsecutive5xx", INTEGER),
          later("EnforcingConsecutiveGatewayFailure", INTEGER),
          later("MaxEjectionPercent", INTEGER),
          later("BaseEjectionTime", DURATION));

  static final Struct LIMITS =
      struct(
          optional("MaxConnections", INTEGER),
          optional("MaxPendingRequests", INTEGER),
          optional("MaxConcurrentRequests", INTEGER),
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
          later("SDS", SDS),
          later("TLSMinVersion", TEXT),
          later("TLSMaxVersion", TEXT),
          later("CipherSuites", TEXTS));

  static final Struct TLS_VERSIONS =
      struct(
          optional("TLSMinVersion", TEXT),
          optional("TLSMaxVersion", TEXT),
          optional("CipherSuites", TEXTS),
          optional("ECDHCurves", TEXTS));

  static final Struct MESH_HTTP =
      struct(
          optional("SanitizeXForwardedClientCert", FLAG),
          optional(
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
