package org.consulkv.routing.tls;

import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;
import org.consulkv.base.pem.PemStores;
import org.consulkv.net.HostNames;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.rpc.RpcTls;
import org.consulkv.server.security.spiffe.SpiffeIds;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Verifies the certificates of other agents and determines the roles of callers. Only the
/// configured authorities can certify a server; the built-in ones certify client agents.
///
/// With `auto_encrypt.allow_tls`, callers need no certificate for the handshake. An untrusted one
/// then counts as none, so that its owner can request a new one.
///
/// Threading: thread-safe.
final class CallerVerifier extends X509ExtendedTrustManager implements RpcTls.CallerPolicy {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server.rpc");

  private final X509ExtendedTrustManager configured;
  private final RpcTls.@Nullable ServerName serverName;
  private final boolean autoEncrypt;
  private final Supplier<Optional<String>> builtInRoot;
  private final Predicate<List<X509Certificate>> consulAgents;

  /// @param serverName null if every certificate of a configured authority may act as a server
  /// @param builtInRoot in PEM
  /// @param consulAgents accepts the chains that the authority for services has issued to agents
  CallerVerifier(
      X509ExtendedTrustManager configured,
      RpcTls.@Nullable ServerName serverName,
      boolean autoEncrypt,
      Supplier<Optional<String>> builtInRoot,
      Predicate<List<X509Certificate>> consulAgents) {
    this.configured = configured;
    this.serverName = serverName;
    this.autoEncrypt = autoEncrypt;
    this.builtInRoot = builtInRoot;
    this.consulAgents = consulAgents;
  }

  @Override
  public boolean admitsAnonymous() {
    return autoEncrypt;
  }

  @Override
  public CallerRole roleOf(List<X509Certificate> chain) {
    X509Certificate[] presented = chain.toArray(X509Certificate[]::new);
    X509Certificate leaf = chain.getFirst();
    String algorithm = leaf.getPublicKey().getAlgorithm();
    if (autoEncrypt && consulAgents.test(chain)) {
      return CallerRole.AGENT;
    }
    try {
      X509Certificate root = builtInIssuerOf(leaf);
      if (root != null) {
        var builtIn = (X509TrustManager) PemStores.trust(List.of(root)).getTrustManagers()[0];
        builtIn.checkClientTrusted(presented, algorithm);
        return CallerRole.AGENT;
      }
      configured.checkClientTrusted(presented, algorithm);
      return serverName == null || HostNames.matches(leaf, serverName.toString())
          ? CallerRole.SERVER
          : CallerRole.AGENT;
    } catch (GeneralSecurityException e) {
      LOG.atDebug().addKeyValue("error", e.getMessage()).log("untrusted client certificate");
      return CallerRole.ANONYMOUS;
    }
  }

  @Override
  public void verifyServer(List<X509Certificate> chain) throws CertificateException {
    configured.checkServerTrusted(
        chain.toArray(X509Certificate[]::new), chain.getFirst().getPublicKey().getAlgorithm());
  }

  /// Only the built-in authorities certify the name of a node. Operators often give all client
  /// agents one certificate, so the names in those of the configured authorities mean nothing.
  @Override
  public String nodeOf(List<X509Certificate> chain) {
    X509Certificate leaf = chain.getFirst();
    try {
      // The built-in root may have been replaced since the caller got its role.
      return autoEncrypt && (builtInIssuerOf(leaf) != null || !isOfConfiguredAuthority(chain))
          ? SpiffeIds.agentNode(leaf).orElseGet(() -> Issuer.commonName(leaf))
          : "";
    } catch (CertificateException e) {
      throw new IllegalStateException("a verified certificate cannot be read", e);
    }
  }

  private @Nullable X509Certificate builtInIssuerOf(X509Certificate leaf)
      throws CertificateException {
    Optional<String> pem = autoEncrypt ? builtInRoot.get() : Optional.empty();
    X509Certificate root = pem.isPresent() ? Issuer.parse(pem.get()) : null;
    return root != null && root.getSubjectX500Principal().equals(leaf.getIssuerX500Principal())
        ? root
        : null;
  }

  private boolean isOfConfiguredAuthority(List<X509Certificate> chain) {
    try {
      configured.checkClientTrusted(
          chain.toArray(X509Certificate[]::new), chain.getFirst().getPublicKey().getAlgorithm());
      return true;
    } catch (CertificateException _) {
      return false;
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    if (!autoEncrypt) { // otherwise roleOf verifies it
      configured.checkClientTrusted(chain, type, engine);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    configured.checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    configured.checkClientTrusted(chain, type);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    configured.checkServerTrusted(chain, type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    configured.checkServerTrusted(chain, type, socket);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    configured.checkServerTrusted(chain, type);
  }

  /// An empty list lets callers present a certificate of any authority.
  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return autoEncrypt ? new X509Certificate[0] : configured.getAcceptedIssuers();
  }
}
