package org.consulkv.interop.rpc.method;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consulkv.mesh.configentry.EmptyRead;
import org.consulkv.server.format.json.JsonType.Writer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/// Empty answers for the features that consul-kv excludes and every proxy watches: cluster peering,
/// external destinations and virtual addresses. A refusal would make the agent change its server
/// and ask again, for ever.
final class ExcludedFeatures {
  /// The read behind the gRPC methods of cluster peering.
  static final String PEERING_READ = "Peering.Read";

  private static final Writer<List<String>> NIL = (json, _) -> json.writeNull();

  private ExcludedFeatures() {}

  static void addTo(Methods methods) {
    add(methods, "Internal.PeeredUpstreams", reply -> reply.putArray("Services"));
    add(methods, "Internal.IntentionUpstreamsDestination", reply -> reply.putArray("Services"));
    add(methods, "Internal.ServiceGateways", reply -> reply.putArray("Nodes"));
    add(methods, "Internal.ExportedPeeredServices", reply -> reply.putObject("Services"));
    methods.query(
        "Catalog.VirtualIPForService",
        call -> call.readNow(new EmptyRead.Open(), NIL).thenApply(_ -> StringNode.valueOf("")));
    methods.query(PEERING_READ, ExcludedFeatures::peering);
  }

  /// Returns an answer whose result is missing. It blocks like any other read.
  static CompletableFuture<Answer> read(Call call) {
    return call.read(new EmptyRead.Open(), NIL);
  }

  private static void add(Methods methods, String name, Consumer<ObjectNode> addEmptyResult) {
    methods.query(
        name,
        call ->
            read(call)
                .thenApply(answer -> {
                  ObjectNode reply = answer.meta();
                  addEmptyResult.accept(reply);
                  return reply;
                }));
  }

  private static CompletableFuture<JsonNode> peering(Call call) {
    EmptyRead read =
        call.flag("TrustBundles")
            ? new EmptyRead.TrustBundles(call.text("ServiceName"))
            : new EmptyRead.Peerings();
    return call.read(read, NIL).thenApply(answer -> answer.meta().path("Index"));
  }
}
