package org.consulkv.interop.rpc.method;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.FoldedName;
import org.consulkv.mesh.ca.CaConfiguration;
import org.consulkv.mesh.ca.CaJson;
import org.consulkv.mesh.ca.CaOperations;
import org.consulkv.mesh.ca.IssuedLeaf;
import org.consulkv.mesh.ca.LeafRequest;
import org.consulkv.mesh.identity.ServiceIdentities;
import org.consulkv.pki.SigningRequest;
import org.consulkv.routing.tls.ServerNames;
import org.consulkv.runtime.Agent;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.JsonType.Writer;
import org.consulkv.state.connect.ServiceCa;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// The certificate authority, and the methods that sign certificates for Consul's agents and their
/// services.
final class CertificateMethods {
  /// The method that needs no certificate.
  static final String ENROLL = "AutoEncrypt.Sign";

  private static final Writer<ServiceCa> ROOTS = CaJson.ROOTS::write;
  private static final Writer<CaConfiguration> CONFIGURATION = CaJson.CONFIGURATION::write;

  private CertificateMethods() {}

  static void addTo(Methods methods) {
    methods.query("ConnectCA.Roots", call -> roots(call).thenApply(Answer::inline)).open();
    methods.query(
        "ConnectCA.ConfigurationGet",
        call ->
            whenCreated(call)
                .thenCompose(_ -> call.read(new CaOperations.GetConfiguration(), CONFIGURATION))
                .thenApply(Answer::value));
    methods.write(
        "ConnectCA.ConfigurationSet",
        call ->
            call.run(
                    new CaOperations.Configure(
                        call.decode(call.fields("Config"), CaJson.CONFIGURATION::read)))
                .thenApply(Answer::nothing));
    methods.write("ConnectCA.Sign", call -> sign(call, false).thenApply(Answer::value));
    methods
        .write(
            ENROLL,
            call ->
                sign(call, true)
                    .thenCompose(leaf ->
                        roots(call).thenApply(roots -> enrolled(leaf, roots, call.agent()))))
        .openToAnonymous(2L * SigningRequest.MAX_CHARACTERS)
        .onArrival(CertificateMethods::requireAutoEncrypt);
  }

  private static void requireEnabled(Call call) {
    ServiceIdentities.requireEnabled(call.agent().config().connect());
  }

  static CompletableFuture<?> whenCreated(Call call) {
    requireEnabled(call);
    return call.whenAnswered(CaOperations.whenCreated(call.gateway(), call.admitted()));
  }

  private static CompletableFuture<Answer> roots(Call call) {
    return whenCreated(call).thenCompose(_ -> call.read(new CaOperations.Roots(), ROOTS));
  }

  private static CompletableFuture<Answer> sign(Call call, boolean onlyAgents) {
    requireEnabled(call);
    if (call.text("CSR").length() > SigningRequest.MAX_CHARACTERS) {
      throw new ApiException(
          ErrorKind.TOO_LARGE, "CSR: longer than " + SigningRequest.MAX_CHARACTERS + " characters");
    }
    LeafRequest request = LeafRequest.parse(call.text("CSR"));
    if (onlyAgents && !request.forAgent()) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "auto_encrypt certifies only agents");
    }
    var sign =
        new CaOperations.SignRequest(
            request, ServerNames.of(call.agent().config().node()).domain());
    CompletableFuture<?> permitted =
        request.forAgent()
            ? call.follow(requireCertifiable(call, request.name()))
            : CompletableFuture.completedFuture(true);
    return call.answer(permitted.thenCompose(_ -> call.run(sign)), IssuedLeaf.JSON::write);
  }

  /// Recognizes an agent of this datacenter by the address from which it has called its server.
  private static CompletableFuture<Void> requireCertifiable(Call call, String node) {
    boolean local = call.sent.origin().equals(call.methods.datacenter);
    boolean renewal = FoldedName.same(call.node(""), node);
    String ip = call.sent.agent().ip();
    return call.agent()
        .claims()
        .orElseThrow()
        .requireCertifiable(
            call.caller(), node, member -> local && member.mayHaveCalledFrom(ip, renewal));
  }

  private static void requireAutoEncrypt(Call call) {
    if (!call.agent().config().rpcTls().autoEncrypt().allowTls()) {
      throw ApiException.refused("auto_encrypt.allow_tls is not set on this server");
    }
    if (call.isRemote()) {
      throw ApiException.refused(
          "auto_encrypt certifies only the agents of this server's datacenter");
    }
  }

  private static JsonNode enrolled(Answer leaf, Answer roots, Agent agent) {
    ObjectNode reply =
        Call.object().put("VerifyServerHostname", agent.config().rpcTls().verifyServerHostname());
    agent.tls().configuredRoots().forEach(reply.putArray("ManualCARoots")::add);
    reply.set("IssuedCert", leaf.value());
    return reply.set("ConnectCARoots", roots.inline());
  }
}
