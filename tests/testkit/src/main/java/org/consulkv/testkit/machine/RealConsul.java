package org.consulkv.testkit.machine;

/// The executable of HashiCorp Consul, for tests of interoperability.
public final class RealConsul {
  /// Returns the path that the environment variable `CONSUL_PEER` contains.
  public static String executable() {
    String path = System.getenv().getOrDefault("CONSUL_PEER", "");
    if (path.isEmpty()) {
      throw new IllegalStateException("set CONSUL_PEER to the executable of HashiCorp Consul");
    }
    return path;
  }

  private RealConsul() {}
}
