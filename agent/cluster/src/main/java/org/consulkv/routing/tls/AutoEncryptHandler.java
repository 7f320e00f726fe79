package org.consulkv.routing.tls;

import static org.consulkv.routing.tls.AutoEncryptCalls.SIGN;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.config.security.AutoEncryptConfig;
import org.consulkv.config.source.ConfigException;
import org.consulkv.membership.pool.RunningMember;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.ports.Clock;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.routing.operation.CallWorkers;
import org.consulkv.routing.router.AgentCalls;
import org.consulkv.routing.tls.AutoEncryptCalls.SignRequest;
import org.consulkv.routing.tls.AutoEncryptCalls.SignResponse;
import org.consulkv.rpc.RpcTls;
import org.consulkv.server.Server;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.security.acl.NodeTokens;
import org.consulkv.server.security.autoencrypt.CertificateAuthority;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs certificates for client agents whose token has `node:write` for their node, or is a [join
/// token][NodeTokens]. This is the only method that can be called without a certificate.
///
/// Threading: thread-safe.
public final class AutoEncryptHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent.auto_encrypt");
  private static final Duration CERTIFICATE_LIFE = Duration.ofDays(3);

  private static final int MAX_NODE_NAME = 255;

  private final Server server;

  private final NodeClaims claims;
  private final AgentTls tls;
  private final RpcTls.ServerName serverName;

  /// Makes the server accept the certificates that it signs.
  public AutoEncryptHandler(
      Server server, NodeClaims claims, AgentTls tls, NodeConfig node, Clock clock) {
    this.server = server;
    this.claims = claims;
    this.tls = tls;
    serverName = ServerNames.of(node);
    server.startAutoEncrypt(clock, () -> tls.autoEncrypt().caGeneration(), tls::trust);
  }

  public void addTo(RpcMethods methods) {

    AgentCalls.serve(methods.openTo(CallerRole.ANONYMOUS), SIGN, it -> answer(methods.audit(), it));
  }

  private CompletableFuture<SignResponse> answer(CallAudit audit, SignRequest request) {
    if (!tls.autoEncrypt().allowTls()) {
      throw refused("auto_encrypt.allow_tls is not set on this server");
    }
    Envelope envelope = CallWorkers.PROCESS.envelope(request.token());
    return audit.run(
        new CallAudit.Call(
            SIGN.name(),
            "sign",
            RpcPeer.current(),
            request.token(),
            () -> List.of("node:" + request.node())),
        trail ->
            server
                .gateway()
                .authenticate(envelope.auditedBy(trail))
                .thenCompose(caller -> answer(caller, request)));
  }

  /// Callers are anonymous, so their names are looked at only if they have the permission.
  private CompletableFuture<SignResponse> answer(Caller caller, SignRequest request) {
    if (caller.has(CertificateAuthority.Sign.permission(request.node()))) {
      requireValidNames(request);
      return claims
          .requireCertifiable(caller, request.node(), isSenderOf(request))
          .thenCompose(_ -> sign(caller, request, ""));
    }
    return execute(caller, new NodeTokens.RequireJoinToken())
        .thenCompose(_ -> {
          requireValidNames(request);
          return claims.requireAvailable(caller, request.node(), isSenderOf(request));
        })
        .thenCompose(_ -> execute(caller, new NodeTokens.Issue(request.node())))
        .thenCompose(secret ->
            server
                .gateway()
                .authenticate(CallWorkers.PROCESS.envelope(secret).auditedBy(caller.audit()))
                .thenCompose(node -> sign(node, request, secret)));
  }

  private static Predicate<RunningMember> isSenderOf(SignRequest request) {
    return member -> member.mayHaveRequested(request.publicKey());
  }

  private CompletableFuture<SignResponse> sign(Caller caller, SignRequest request, String token) {
    var sign =
        new CertificateAuthority.Sign(request.node(), contents(request), request.publicKey());
    return execute(caller, sign)
        .thenApply(signed -> {
          LOG.atInfo().addKeyValue("node", request.node()).log("issued a certificate");
          boolean verifyHostname = tls.calls().map(RpcTls::serverName).isPresent();
          return new SignResponse(signed.certificate(), signed.root(), verifyHostname, token);
        });
  }

  private <R> CompletableFuture<R> execute(Caller caller, Action<R> action) {
    return server
        .gateway()
        .execute(Envelope.of(caller, CallWorkers.PROCESS.of(caller.id())), action);
  }

  private void requireValidNames(SignRequest request) {
    if (request.node().isEmpty() || request.node().length() > MAX_NODE_NAME) {
      throw refused("the node name must have 1 to " + MAX_NODE_NAME + " characters");
    }
    try {
      AutoEncryptConfig.requireValidNames(request.dnsNames(), request.addresses());
    } catch (ConfigException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
    for (String name : request.dnsNames()) {
      if (ServerNames.isReserved(name, serverName.domain())) {
        throw refused("auto_encrypt.dns_san: \"" + name + "\" is reserved for servers");
      }
    }
  }

  private static CertificateRequest contents(SignRequest request) {
    return CertificateRequest.ofAgent(
        request.node(),
        Stream.concat(Stream.of("localhost"), request.dnsNames().stream()).distinct().toList(),
        Stream.concat(Stream.of("127.0.0.1", "::1"), request.addresses().stream())
            .distinct()
            .toList(),
        CERTIFICATE_LIFE);
  }

  private static RpcException refused(String message) {
    return new RpcException(RpcException.Reason.REFUSED, message);
  }
}
