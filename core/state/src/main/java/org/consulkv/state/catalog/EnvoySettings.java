package org.consulkv.state.catalog;

import java.util.List;

/// The settings of a [Proxy] that Consul added in 1.15 and 1.16. Only the agent that configures
/// Envoy interprets them.
///
/// @param mutualTlsMode `strict`, `permissive`, or empty for the default
public record EnvoySettings(
    String mutualTlsMode, AccessLogs accessLogs, List<Extension> extensions) {
  public static final int MAX_EXTENSIONS = 256;

  public static final EnvoySettings NONE = new EnvoySettings("", AccessLogs.NONE, List.of());

  /// The log of the proxy's connections and requests.
  public record AccessLogs(
      boolean enabled,
      boolean disableListenerLogs,
      String type,
      String path,
      String jsonFormat,
      String textFormat) {
    public static final AccessLogs NONE = new AccessLogs(false, false, "", "", "", "");
  }

  /// A change to the configuration of Envoy.
  ///
  /// @param arguments a JSON object
  public record Extension(
      String name, boolean required, String arguments, String consulVersion, String envoyVersion) {}

  public EnvoySettings {
    extensions = List.copyOf(extensions);
  }
}
