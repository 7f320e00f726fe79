package org.consulkv.pki;

import java.security.Provider;
import java.util.Optional;
import org.conscrypt.Conscrypt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// BoringSSL through Conscrypt, which computes elliptic curve keys and signatures about five times
/// as fast as the JDK (ADR 0294). The library is optional, is loaded on first use, and is not
/// registered with the JVM.
final class NativeCrypto {
  private static final Logger LOG = LoggerFactory.getLogger("agent.connect");

  /// Empty if the library is missing or does not run on this system.
  static final Optional<Provider> PROVIDER = load();

  private NativeCrypto() {}

  private static Optional<Provider> load() {
    try {
      // Without native access, the JVM would print a warning into an embedding application.
      return Conscrypt.class.getModule().isNativeAccessEnabled()
          ? Optional.of(Conscrypt.newProvider())
          : Optional.empty();
    } catch (NoClassDefFoundError _) {
      return Optional.empty(); // as expected in embedded agents
    } catch (LinkageError | RuntimeException e) {
      LOG.atInfo()
          .addKeyValue("error", e.toString())
          .log("Native cryptography is unavailable, using the JDK for leaf certificates");
      return Optional.empty();
    }
  }
}
