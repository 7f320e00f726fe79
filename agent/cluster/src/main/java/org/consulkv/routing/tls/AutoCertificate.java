package org.consulkv.routing.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Supplies handshakes with the latest certificate that the servers issued to this client agent.
///
/// Threading: thread-safe.
final class AutoCertificate extends X509ExtendedKeyManager {
  private record Entry(String alias, X509Certificate certificate, PrivateKey key) {}

  /// The latest first. The previous one remains for handshakes that have already chosen it.
  private volatile List<Entry> entries = List.of();

  synchronized void replace(X509Certificate certificate, PrivateKey key) {
    Entry latest = new Entry(certificate.getSerialNumber().toString(), certificate, key);
    entries = entries.isEmpty() ? List.of(latest) : List.of(latest, entries.getFirst());
  }

  private @Nullable String alias(String... keyTypes) {
    return entries.stream()
        .findFirst()
        .filter(entry -> Arrays.asList(keyTypes).contains(entry.key().getAlgorithm()))
        .map(Entry::alias)
        .orElse(null);
  }

  private Optional<Entry> entry(String alias) {
    return entries.stream().filter(entry -> entry.alias().equals(alias)).findFirst();
  }

  @Override
  public X509Certificate @Nullable [] getCertificateChain(String alias) {
    return entry(alias).map(entry -> new X509Certificate[] {entry.certificate()}).orElse(null);
  }

  @Override
  public @Nullable PrivateKey getPrivateKey(String alias) {
    return entry(alias).map(Entry::key).orElse(null);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
    return alias(types);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] types, Principal[] issuers, SSLEngine engine) {
    return alias(types);
  }

  @Override
  public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
    return alias(type);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String type, Principal[] issuers, SSLEngine engine) {
    return alias(type);
  }

  @Override
  public String[] getClientAliases(String type, Principal[] issuers) {
    return Stream.ofNullable(alias(type)).toArray(String[]::new);
  }

  @Override
  public String[] getServerAliases(String type, Principal[] issuers) {
    return getClientAliases(type, issuers);
  }
}
