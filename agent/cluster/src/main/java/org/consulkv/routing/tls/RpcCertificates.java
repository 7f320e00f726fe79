package org.consulkv.routing.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509KeyManager;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.TlsConfig;
import org.consulkv.config.security.TlsConfig.RpcTlsConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.rpc.RpcTls;
import org.jspecify.annotations.Nullable;

/// The certificates and TLS settings of calls between agents, as one configuration names them.
///
/// Threading: immutable.
final class RpcCertificates {
  private final RpcTlsConfig config;
  private final RpcTls.ServerName serverName;
  private final @Nullable KeyManager keys;
  private final @Nullable X509ExtendedTrustManager trust;

  /// Reads the files.
  ///
  /// @throws AgentException if one cannot be used
  RpcCertificates(AgentConfig agent, AutoCertificate automatic) {
    config = agent.rpcTls();
    serverName = ServerNames.of(agent.node());
    TlsConfig files = config.certificates();
    if (config.autoEncrypt().forRpc()) {
      keys = automatic;
    } else {
      keys =
          files.hasCertificate()
              ? TlsFiles.keys(files.certFile(), files.keyFile()).getKeyManagers()[0]
              : null;
    }
    trust =
        files.caFile().isEmpty() && files.caPath().isEmpty()
            ? null
            : (X509ExtendedTrustManager)
                TlsFiles.trust(files.caFile(), files.caPath()).getTrustManagers()[0];
  }

  /// Creates settings that resume no earlier TLS session; empty if calls neither accept nor use
  /// TLS.
  ///
  /// @param builtInRoot the root of the built-in authority in PEM
  /// @param consulAgents accepts the certificates of Consul's client agents
  /// @param verifyHostname whether to verify the names of servers even if that is not configured
  /// @throws AgentException if a cipher suite is not supported
  Optional<RpcTls> forCalls(
      Supplier<Optional<String>> builtInRoot,
      Predicate<List<X509Certificate>> consulAgents,
      boolean verifyHostname) {
    if (keys == null && !config.verifyOutgoing()) {
      return Optional.empty();
    }
    RpcTls.ServerName name = verifyHostname || config.verifyServerHostname() ? serverName : null;
    CallerVerifier verifier =
        trust == null
            ? null
            : new CallerVerifier(
                new AgentTrustManager(trust),
                name,
                config.autoEncrypt().allowTls(),
                builtInRoot,
                consulAgents);
    SSLContext context = context(verifier);
    TlsConfig files = config.certificates();
    TlsFiles.requireSupported(files.enabledSuites(), context.createSSLEngine());
    return Optional.of(
        new RpcTls(
            context,
            files.verifyIncoming(),
            config.verifyOutgoing(),
            files.protocols(),
            files.enabledSuites(),
            files.namedGroups(),
            name,
            verifier == null ? _ -> CallerRole.ANONYMOUS : verifier));
  }

  /// The authorities of `ca_file` and `ca_path`, in PEM.
  List<String> roots() {
    List<String> roots = new ArrayList<>();
    try {
      for (X509Certificate root :
          trust == null ? new X509Certificate[0] : trust.getAcceptedIssuers()) {
        roots.add(Issuer.pem(root));
      }
    } catch (GeneralSecurityException e) {
      throw new AgentException("Failed to encode the CA certificates of tls.internal_rpc: " + e, e);
    }
    return roots;
  }

  /// When the agent's current certificate expires; empty if it has none.
  Optional<Instant> expiry() {
    if (!(keys instanceof X509KeyManager manager)) {
      return Optional.empty();
    }
    return Stream.of("EC", "RSA", "RSASSA-PSS", "EdDSA")
        .flatMap(type -> Stream.ofNullable(manager.getClientAliases(type, null)))
        .flatMap(Stream::of)
        .findFirst()
        .map(manager::getCertificateChain)
        .map(chain -> chain[0].getNotAfter().toInstant());
  }

  /// The settings of `enable_agent_tls_for_checks`.
  CheckTls forChecks() {
    return new CheckTls(
        keys, trust, config.certificates().protocols(), config.certificates().enabledSuites());
  }

  private SSLContext context(@Nullable TrustManager verifier) {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(
          keys == null ? new KeyManager[0] : new KeyManager[] {keys},
          verifier == null ? new TrustManager[0] : new TrustManager[] {verifier},
          null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new AgentException("Failed to load the certificates of tls.internal_rpc: " + e, e);
    }
  }
}
