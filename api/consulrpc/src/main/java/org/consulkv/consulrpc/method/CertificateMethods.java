package org.consulkv.consulrpc.method;

import static org.consulkv.consulrpc.api.HttpEquivalent.get;
import static org.consulkv.consulrpc.api.HttpEquivalent.post;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.consulrpc.route.InternalRoutes;
import org.consulkv.node.Agent;
import org.consulkv.pki.SigningRequest;

/// The methods that sign certificates for Consul's agents and their services.
final class CertificateMethods {
  /// The method that needs no certificate.
  static final String ENROLL = "AutoEncrypt.Sign";

  private CertificateMethods() {}

  /// Also makes the server accept the certificates of such agents.
  static void addTo(Methods methods, Agent agent) {
    agent.tls().trustAgents(agent.identities()::certifiesAgent);
    methods.plain("ConnectCA.Sign", call -> sign(call, false));
    methods
        .openToAnonymous(2L * SigningRequest.MAX_CHARACTERS)
        .on(ENROLL, call -> enroll(call, agent));
  }

  private static CompletableFuture<Answer> sign(Call call, boolean onlyAgents) {
    return call.send(
        post(InternalRoutes.CERTIFICATE)
            .with("agent", onlyAgents)
            .body(Bytes.utf8(call.text("CSR"))));
  }

  /// Answers an agent that has no certificate yet.
  private static CompletableFuture<JsonNode> enroll(Call call, Agent agent) {
    if (!agent.config().rpcTls().autoEncrypt().allowTls()) {
      throw Call.refused("auto_encrypt.allow_tls is not set on this server");
    }
    if (call.isRemote()) {
      throw Call.refused("auto_encrypt certifies only the agents of this server's datacenter");
    }
    return sign(call, true)
        .thenCompose(leaf ->
            call.send(get("/v1/connect/ca/roots")).thenApply(roots -> reply(leaf, roots, agent)));
  }

  private static JsonNode reply(Answer leaf, Answer roots, Agent agent) {
    ObjectNode reply =
        Call.object().put("VerifyServerHostname", agent.config().rpcTls().verifyServerHostname());
    agent.tls().configuredRoots().forEach(reply.putArray("ManualCARoots")::add);
    reply.set("IssuedCert", leaf.value());
    return reply.set("ConnectCARoots", roots.inline());
  }
}
