package org.consulkv.checks.probe.network;

import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// The TLS settings that all checks of an agent share.
///
/// @param keys the client certificate; null for none
/// @param trust null for the machine's certificate authorities
/// @param protocols empty for the defaults
/// @param cipherSuites empty for the defaults

public record CheckTls(
    @Nullable KeyManager keys,
    @Nullable TrustManager trust,
    List<String> protocols,
    List<String> cipherSuites) {
  /// Without `enable_agent_tls_for_checks`.
  public static final CheckTls SYSTEM = new CheckTls(null, null, List.of(), List.of());

  public CheckTls {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
  }
}
