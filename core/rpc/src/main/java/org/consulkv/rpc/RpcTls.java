package org.consulkv.rpc;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import org.consulkv.ports.rpc.CallerRole;
import org.jspecify.annotations.Nullable;

/// TLS between agents, `tls.internal_rpc` in the configuration.
///
/// @param context certificate of this agent, and the certificate authorities that it trusts
/// @param verifyIncoming whether callers must use TLS with a trusted certificate; otherwise
///   plaintext connections are accepted as well
/// @param verifyOutgoing whether outgoing connections use TLS
/// @param protocols names as in the Java platform; empty for its defaults
/// @param cipherSuites empty for the defaults of the Java platform
/// @param namedGroups groups for the key exchange; empty for the defaults of the Java platform
/// @param serverName the name that a server's certificate must have; null to accept any trusted
///   certificate
/// @param callers determines the roles of callers if `verifyIncoming` is set
public record RpcTls(
    SSLContext context,
    boolean verifyIncoming,
    boolean verifyOutgoing,
    List<String> protocols,
    List<String> cipherSuites,
    List<String> namedGroups,
    @Nullable ServerName serverName,
    CallerPolicy callers) {

  /// Determines the role of a caller from its certificate, and verifies servers again.
  public interface CallerPolicy {
    /// Every caller that completes the handshake is a server.
    CallerPolicy ALL_SERVERS = _ -> CallerRole.SERVER;

    /// @param chain as the caller presented it; not empty
    CallerRole roleOf(List<X509Certificate> chain);

    /// The node that a chain with the role [CallerRole#AGENT] names; empty if it names none.
    default String nodeOf(List<X509Certificate> chain) {
      return "";
    }

    /// Verifies the chain of a server as a full handshake would now, except for its name.
    default void verifyServer(List<X509Certificate> chain) throws CertificateException {}

    /// Whether a handshake without a certificate succeeds.
    default boolean admitsAnonymous() {
      return false;
    }
  }

  /// The name in the certificates of all servers of a datacenter, as `server.dc1.consul`.
  ///
  /// @param domain without the final dot
  public record ServerName(String datacenter, String domain) {
    ServerName in(String other) {
      return new ServerName(other, domain);
    }

    @Override
    public String toString() {
      return "server." + datacenter + "." + domain;
    }
  }

  public RpcTls {
    protocols = List.copyOf(protocols);
    cipherSuites = List.copyOf(cipherSuites);
    namedGroups = List.copyOf(namedGroups);
  }

  /// The same for connections to servers of another datacenter.
  RpcTls in(String datacenter) {
    return serverName == null
        ? this
        : new RpcTls(
            context,
            verifyIncoming,
            verifyOutgoing,
            protocols,
            cipherSuites,
            namedGroups,
            serverName.in(datacenter),
            callers);
  }

  SSLEngine incoming() {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    engine.setSSLParameters(withRestrictions(engine.getSSLParameters()));
    if (callers.admitsAnonymous()) {
      engine.setWantClientAuth(verifyIncoming);
    } else {
      engine.setNeedClientAuth(verifyIncoming);
    }
    return engine;
  }

  /// The handler that follows the encryption of an incoming connection, in any protocol.
  CertificateGuard callerGuard() {
    return new CertificateGuard(
        this::verifyCaller,
        HandshakeFailures.INCOMING,
        channel -> {
          var _ = channel.close();
        });
  }

  private void verifyCaller(List<X509Certificate> chain) throws CertificateException {
    if (!callers.admitsAnonymous() && callers.roleOf(chain) == CallerRole.ANONYMOUS) {
      throw new CertificateException(
          chain.getFirst().getSubjectX500Principal().getName() + " has expired, or is not trusted");
    }
  }

  /// The role of the caller after a handshake.
  CallerRole roleOf(SSLSession session) {
    try {
      return callers.roleOf(chainOf(session));
    } catch (SSLPeerUnverifiedException _) {
      return CallerRole.ANONYMOUS;
    }
  }

  static List<X509Certificate> chainOf(SSLSession session) throws SSLPeerUnverifiedException {
    return Stream.of(session.getPeerCertificates()).map(X509Certificate.class::cast).toList();
  }

  SSLEngine outgoing() {
    SSLEngine engine =
        serverName == null
            ? context.createSSLEngine()
            : context.createSSLEngine(serverName.toString(), -1);
    engine.setUseClientMode(true);
    engine.setSSLParameters(outgoing(engine.getSSLParameters()));
    return engine;
  }

  private SSLParameters withRestrictions(SSLParameters parameters) {
    if (!protocols.isEmpty()) {
      parameters.setProtocols(protocols.toArray(String[]::new));
    }
    if (!cipherSuites.isEmpty()) {
      parameters.setCipherSuites(cipherSuites.toArray(String[]::new));
    }
    if (!namedGroups.isEmpty()) {
      parameters.setNamedGroups(namedGroups.toArray(String[]::new));
    }
    return parameters;
  }

  SSLParameters outgoing(SSLParameters parameters) {
    withRestrictions(parameters);
    if (serverName != null) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    return parameters;
  }
}
