package org.consulkv.routing.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;
import org.consulkv.checks.probe.network.CheckTls;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.AutoEncryptConfig;
import org.consulkv.config.security.TlsConfig.RpcTlsConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.rpc.RpcTls;

/// The current TLS settings of this agent's calls and checks. They change with a reload, and when
/// the servers issue a certificate.
///
/// Threading: thread-safe; its own lock orders the changes.
public final class AgentTls {
  private final AutoCertificate automatic = new AutoCertificate();
  private final CompletableFuture<Void> firstCertificate = new CompletableFuture<>();
  private volatile Supplier<Optional<String>> builtInRoot = Optional::empty;
  private volatile Predicate<List<X509Certificate>> consulAgents = _ -> false;
  private volatile Optional<RpcTls> calls = Optional.empty();
  private volatile CheckTls checks = CheckTls.SYSTEM;
  private volatile AutoEncryptConfig autoEncrypt = AutoEncryptConfig.DEFAULT;
  private volatile Optional<RpcCertificates> certificates = Optional.empty();
  private boolean serversVerifyHostname;

  /// @throws AgentException if a file cannot be used
  public AgentTls(AgentConfig config) {
    prepare(config).run();
  }

  /// Reads the files that a configuration names.
  ///
  /// @return applies them to new connections
  /// @throws AgentException if a file or setting cannot be used
  public Runnable prepare(AgentConfig config) {
    RpcTlsConfig rpc = config.rpcTls();
    boolean used =
        rpc.certificates().hasCertificate() || rpc.verifyOutgoing() || config.checks().agentTls();
    Optional<RpcCertificates> read =
        used ? Optional.of(new RpcCertificates(config, automatic)) : Optional.empty();
    var _ = forCalls(read); // fails now, and not when the configuration is applied
    return () -> apply(config, read);
  }

  private synchronized void apply(AgentConfig config, Optional<RpcCertificates> read) {
    certificates = read;
    autoEncrypt = config.rpcTls().autoEncrypt();
    calls = forCalls(read);
    checks = config.checks().agentTls() ? read.orElseThrow().forChecks() : CheckTls.SYSTEM;
  }

  private synchronized Optional<RpcTls> forCalls(Optional<RpcCertificates> read) {
    return read.flatMap(files ->
        files.forCalls(
            () -> builtInRoot.get(), chain -> consulAgents.test(chain), serversVerifyHostname));
  }

  /// The settings of new connections between agents; empty without TLS.
  public Optional<RpcTls> calls() {
    return calls;
  }

  /// The settings of new connections of health checks.
  public CheckTls checks() {
    return checks;
  }

  /// When the certificate for calls between agents expires; empty if there is none.
  public Optional<Instant> certificateExpiry() {
    return certificates.flatMap(RpcCertificates::expiry);
  }

  /// Presents the latest certificate of `auto_encrypt`, or none.
  public KeyManager autoCertificate() {
    return automatic;
  }

  /// Runs an action, which must not block, when `auto_encrypt` has supplied the first certificate.
  public void onFirstCertificate(Runnable action) {
    var _ = firstCertificate.thenRun(action);
  }

  AutoEncryptConfig autoEncrypt() {
    return autoEncrypt;
  }

  /// Accepts callers with certificates of the built-in authority as client agents.
  void trust(Supplier<Optional<String>> trustedRoot) {
    builtInRoot = trustedRoot;
  }

  /// With `auto_encrypt.allow_tls`, also accepts callers with these chains as client agents.
  public void trustAgents(Predicate<List<X509Certificate>> certified) {
    consulAgents = certified;
  }

  /// The configured authorities for calls between agents, in PEM.
  public List<String> configuredRoots() {
    return certificates.map(RpcCertificates::roots).orElse(List.of());
  }

  /// Uses a certificate of `auto_encrypt` for new connections.
  ///
  /// @param verifyHostname the servers' `verify_server_hostname`, which client agents adopt
  synchronized void install(X509Certificate certificate, PrivateKey key, boolean verifyHostname) {
    automatic.replace(certificate, key);
    serversVerifyHostname = verifyHostname;
    calls = forCalls(certificates);
    firstCertificate.complete(null);
  }
}
