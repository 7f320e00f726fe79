package org.consulkv.routing.tls;

import static org.consulkv.routing.tls.AutoEncryptCalls.SIGN;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileErrors;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.security.AutoEncryptConfig;
import org.consulkv.environment.AgentException;
import org.consulkv.environment.process.AgentDependencies;
import org.consulkv.membership.ServerInfo;
import org.consulkv.membership.pool.ClusterMembership;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.AsyncErrors;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.rpc.RpcClient;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.acl.AgentTokens;
import org.consulkv.routing.tls.AutoEncryptCalls.SignRequest;
import org.consulkv.routing.tls.AutoEncryptCalls.SignResponse;
import org.consulkv.rpc.RpcConnections;
import org.consulkv.rpc.RpcLimits;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Gets and renews the certificate of a client agent. Its private key exists only in memory.
///
/// Threading: thread-safe. Requests run on a virtual thread.
public final class AutoEncryptClient {
  private static final Logger LOG = LoggerFactory.getLogger("agent.auto_encrypt");
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int SAVE_SECONDS = 2;

  /// The root of the built-in authority, for clients of this agent's HTTPS listener.
  private static final String ROOT_FILE = "auto-encrypt-ca.pem";

  private final AgentConfig config;
  private final AgentTls tls;
  private final ClusterMembership cluster;
  private final AgentTokens tokens;
  private final RandomSource randomSource;
  private final CertificateRenewal renewal;
  private volatile CompletableFuture<Void> saving = CompletableFuture.completedFuture(null);

  public AutoEncryptClient(
      AgentConfig config,
      AgentDependencies dependencies,
      AgentTls tls,
      ClusterMembership cluster,
      AgentTokens tokens) {
    this.config = config;
    this.tls = tls;
    this.cluster = cluster;
    this.tokens = tokens;
    randomSource = dependencies.randomSource();
    renewal =
        new CertificateRenewal(
            this::request,
            dependencies.clock(),
            dependencies.timers(),
            randomSource,
            Thread::startVirtualThread);
  }

  /// Requests the first certificate in the background.
  ///
  /// @return makes calls with `rpc`, and renews the certificate when a server refuses it, for
  ///   example after a snapshot with another authority was restored; closing it stops all renewals
  public RpcClient start(RpcClient rpc) {
    cluster.servers().onChange(renewal::retryNow);
    tokens.onChange(renewal::retryNow);
    tokens.onRefusedNodeToken(renewal::renew);
    tokens.onReplacedAgentToken(renewal::renewAnew);
    renewal.renew();
    return new RenewingClient(rpc, renewal);
  }

  private Duration request() {
    try {
      KeyPair keys = Issuer.newKeys();
      AutoEncryptConfig names = tls.autoEncrypt();
      var request =
          new SignRequest(
              config.node().name(),
              tokens.configuredAgent(),
              Bytes.owning(keys.getPublic().getEncoded()),
              names.dnsNames(),
              names.addresses());
      cluster.confirmKey(request.publicKey());
      SignResponse response =
          SIGN.response().decode(askAnyServer(SIGN.encodeRequest(request)).shared());
      X509Certificate certificate = Issuer.parse(response.certificate());
      config.process().dataDir().ifPresent(directory -> saveRoot(directory, response.root()));
      tokens.useNodeToken(request.token(), response.token());
      tls.install(certificate, keys.getPrivate(), response.verifyHostname());
      Instant expiry = certificate.getNotAfter().toInstant();
      LOG.atInfo().addKeyValue("expires", expiry).log("received a certificate");
      return Duration.between(certificate.getNotBefore().toInstant(), expiry);
    } catch (GeneralSecurityException | IOException e) {
      throw new AgentException("unusable certificate: " + e.getMessage(), e);
    }
  }

  /// A full or hung disk must not disconnect the agent from the servers.
  private void saveRoot(Path directory, String root) {
    if (saving.isDone()) {
      saving =
          CompletableFuture.runAsync(() -> writeRoot(directory, root), Thread::startVirtualThread);
      saving.copy().completeOnTimeout(null, SAVE_SECONDS, TimeUnit.SECONDS).join();
    }
  }

  private static void writeRoot(Path directory, String root) {
    try {
      DurableFiles.write(directory.resolve(ROOT_FILE), root);
    } catch (IOException e) {
      LOG.atWarn()
          .addKeyValue("file", ROOT_FILE)
          .addKeyValue("error", FileErrors.describe(e))
          .log("failed to write the root certificate");
    }
  }

  /// Uses separate connections, because servers accept only one call on an anonymous connection.
  private Bytes askAnyServer(Bytes request) {
    List<ServerInfo> known = new ArrayList<>(cluster.servers().servers());
    if (known.isEmpty()) {
      throw new AgentException("No known Consul servers");
    }
    Collections.rotate(known, (int) randomSource.below(known.size()));
    List<String> errors = new ArrayList<>();
    try (RpcClient rpc =
        RpcConnections.start("auto-encrypt", tls::calls, RpcLimits.DEFAULT)
            .from(config.addresses().source())) {
      for (ServerInfo server : known) {
        try {
          return rpc.call(server.address(), SIGN.name(), request, TIMEOUT).join();
        } catch (CompletionException e) {
          errors.add(server.name() + ": " + AsyncErrors.cause(e).getMessage());
        }
      }
    }
    throw new AgentException(String.join("; ", errors));
  }

  private record RenewingClient(RpcClient rpc, CertificateRenewal renewal) implements RpcClient {
    @Override
    public CompletableFuture<Bytes> call(
        InetSocketAddress to, String method, Bytes request, Duration timeout) {
      CompletableFuture<Bytes> call = rpc.call(to, method, request, timeout);
      var _ = call.whenComplete((_, failure) -> renewIfRefused(failure));
      return call;
    }

    @Override
    public InputStream exchange(InetSocketAddress to, String method, InputStream request)
        throws IOException {
      try {
        return rpc.exchange(to, method, request);
      } catch (RpcException e) {
        renewIfRefused(e);
        throw e;
      }
    }

    private void renewIfRefused(@Nullable Throwable failure) {
      if (failure instanceof RpcException call
          && call.has(RpcException.Detail.CERTIFICATE_REQUIRED)) {
        renewal.renew();
      }
    }

    @Override
    public RpcClient in(String datacenter) {
      return rpc.in(datacenter);
    }

    @Override
    public void close() {
      renewal.close();
      rpc.close();
    }
  }
}
