package org.consulkv.client;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.consulkv.protocol.json.JsonObject;
import org.jspecify.annotations.Nullable;

/// Presents the latest certificate of a service. A handshake asks for the key and the chain
/// separately, so each certificate has its own alias, and the last few are kept.
///
/// Threading: guarded by its own lock.
final class LeafKeyManager extends X509ExtendedKeyManager {
  private static final int KEPT = 4;

  private final Map<String, Leaf> leaves = new HashMap<>();
  private long latest;

  record Leaf(List<X509Certificate> chain, PrivateKey key) {
    static Leaf of(JsonObject json) {
      try {
        List<X509Certificate> chain = Pem.certificates(json.text("CertPEM"));
        return new Leaf(chain, Pem.key(json.text("PrivateKeyPEM"), chain.get(0)));
      } catch (GeneralSecurityException e) {
        throw ConsulException.malformed("invalid leaf certificate", e);
      }
    }
  }

  synchronized void update(Leaf leaf) {
    latest++;
    leaves.put(Long.toString(latest), leaf);
    leaves.remove(Long.toString(latest - KEPT));
  }

  synchronized X509Certificate certificate() {
    return Objects.requireNonNull(leaves.get(Long.toString(latest))).chain().get(0);
  }

  private synchronized @Nullable String alias(String... keyTypes) {
    return Arrays.asList(keyTypes).contains(certificate().getPublicKey().getAlgorithm())
        ? Long.toString(latest)
        : null;
  }

  /// A server that requires no client certificate would never check an intention.
  private @Nullable String serverAlias(String keyType, boolean needsClientAuth) {
    if (!needsClientAuth) {
      throw new IllegalStateException(
          "a server with a service identity must call setNeedClientAuth(true)");
    }
    return alias(keyType);
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return serverAlias(keyType, socket instanceof SSLSocket tls && tls.getNeedClientAuth());
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    return serverAlias(keyType, engine.getNeedClientAuth());
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return alias(keyTypes);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
    String alias = alias(keyType);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
    return getClientAliases(keyType, issuers);
  }

  @Override
  public synchronized X509Certificate @Nullable [] getCertificateChain(String alias) {
    Leaf leaf = leaves.get(alias);
    return leaf == null ? null : leaf.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public synchronized @Nullable PrivateKey getPrivateKey(String alias) {
    Leaf leaf = leaves.get(alias);
    return leaf == null ? null : leaf.key();
  }
}
