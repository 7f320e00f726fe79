package org.consulkv.node.tls;

import static org.consulkv.node.tls.AutoEncryptCalls.SIGN;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;
import org.consulkv.config.AutoEncryptConfig;
import org.consulkv.config.ConfigException;
import org.consulkv.config.NodeConfig;
import org.consulkv.node.router.RpcErrors;
import org.consulkv.node.tls.AutoEncryptCalls.SignRequest;
import org.consulkv.node.tls.AutoEncryptCalls.SignResponse;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.ports.Bytes;
import org.consulkv.ports.Clock;
import org.consulkv.ports.rpc.CallAudit;
import org.consulkv.ports.rpc.CallerRole;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.rpc.RpcTls;
import org.consulkv.server.Server;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.ca.CertificateAuthority;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Signs certificates for client agents whose token has `node:write` for their node. This is the
/// only method that can be called without a certificate.
///
/// Threading: thread-safe. Signs on virtual threads.
public final class AutoEncryptHandler {
  private static final Logger LOG = LoggerFactory.getLogger("agent.auto_encrypt");
  private static final Duration CERTIFICATE_LIFE = Duration.ofDays(3);
  private static final int MAX_CONCURRENT_REQUESTS = 32;
  private static final int MAX_NODE_NAME = 255;

  private final Server server;
  private final AgentTls tls;
  private final RpcTls.ServerName serverName;
  private final CertificateAuthority authority;
  private final Semaphore signing = new Semaphore(MAX_CONCURRENT_REQUESTS);

  public AutoEncryptHandler(Server server, AgentTls tls, NodeConfig node, Clock clock) {
    this.server = server;
    this.tls = tls;
    serverName = ServerNames.of(node);
    authority = new CertificateAuthority(server, clock, () -> tls.autoEncrypt().caGeneration());
  }

  /// Registers the method, and makes the server accept the certificates that it returns.
  public void addTo(RpcMethods methods) {
    tls.trust(authority);
    methods
        .openTo(CallerRole.ANONYMOUS)
        .on(SIGN.name(), request -> RpcErrors.translate(() -> answer(methods.audit(), request)));
  }

  private CompletableFuture<Bytes> answer(CallAudit audit, Bytes encoded) {
    if (!tls.autoEncrypt().allowTls()) {
      throw refused("auto_encrypt.allow_tls is not set on this server");
    }
    SignRequest request = SIGN.decodeRequest(encoded);
    return audit.run(
        new CallAudit.Call(
            SIGN.name(),
            "sign",
            RpcPeer.current(),
            request.token(),
            () -> List.of("node:" + request.node())),
        _ -> server.withToken(request.token(), () -> answer(request)));
  }

  private CompletableFuture<Bytes> answer(SignRequest request) {
    authorize(request);
    if (!signing.tryAcquire()) {
      throw refused("too many certificate requests; try again later");
    }
    CompletableFuture<Bytes> signed =
        CompletableFuture.supplyAsync(() -> sign(request), Thread::startVirtualThread);
    var _ = signed.whenComplete((_, _) -> signing.release());
    return signed.copy(); // cancelling the call must not release the permit early
  }

  private void authorize(SignRequest request) {
    try {
      Authorizer caller =
          server.aclResolver().resolve(server.reads().snapshot(), request.token()).authorizer();
      if (!caller.allows(Resource.NODE, Access.WRITE, request.node())) {
        throw new ApiException(
            ErrorKind.FORBIDDEN,
            "Permission denied: the agent's token needs node:write for its node");
      }
      requireValidNames(request);

    } catch (ConfigException e) {
      throw refused(String.valueOf(e.getMessage()));
    }
  }

  private void requireValidNames(SignRequest request) {
    if (request.node().isEmpty() || request.node().length() > MAX_NODE_NAME) {
      throw refused("the node name must have 1 to " + MAX_NODE_NAME + " characters");
    }
    AutoEncryptConfig.requireValidNames(request.dnsNames(), request.addresses());
    for (String name : request.dnsNames()) {
      if (ServerNames.isReserved(name, serverName.domain())) {
        throw refused("auto_encrypt.dns_san: \"" + name + "\" is reserved for servers");
      }
    }
  }

  private Bytes sign(SignRequest request) {
    CertificateRequest contents =
        CertificateRequest.ofAgent(
            request.node(),
            Stream.concat(Stream.of("localhost"), request.dnsNames().stream()).distinct().toList(),
            Stream.concat(Stream.of("127.0.0.1", "::1"), request.addresses().stream())
                .distinct()
                .toList(),
            CERTIFICATE_LIFE);
    try {
      CertificateAuthority.Signed signed = authority.sign(contents, publicKey(request));
      LOG.atInfo().addKeyValue("node", request.node()).log("issued a certificate");
      boolean verifyHostname = tls.calls().map(RpcTls::serverName).isPresent();
      return SIGN.encodeResponse(
          new SignResponse(signed.certificate(), signed.root(), verifyHostname));
    } catch (GeneralSecurityException | ApiException e) {
      throw refused("cannot sign the certificate: " + e.getMessage());
    }
  }

  private static PublicKey publicKey(SignRequest request) {
    try {
      return KeyFactory.getInstance("EC")
          .generatePublic(new X509EncodedKeySpec(request.publicKey().toArray()));
    } catch (GeneralSecurityException e) {
      throw new RpcException(
          RpcException.Reason.REFUSED, "the public key is not an elliptic curve key", e);
    }
  }

  private static RpcException refused(String message) {
    return new RpcException(RpcException.Reason.REFUSED, message);
  }
}
