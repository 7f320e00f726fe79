package org.consulkv.net;

import java.io.IOException;

/// A proxy that is misconfigured, cannot be reached, or refuses a tunnel. The message has the
/// wording of Go's HTTP client.
public final class ProxyException extends IOException {
  public ProxyException(String problem) {
    super("proxyconnect: " + problem);
  }

  /// A failure to connect to the proxy.
  public ProxyException(String problem, IOException cause) {
    super("proxyconnect tcp: " + problem, cause);
  }
}
