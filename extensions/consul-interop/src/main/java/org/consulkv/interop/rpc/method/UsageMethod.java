package org.consulkv.interop.rpc.method;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.wire.WireDecoder;
import org.consulkv.interop.rpc.wire.WireEncoder;
import org.consulkv.interop.takeover.ConsulCalls.ConsulCall;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.server.discovery.overview.Usage;
import org.consulkv.server.format.json.JsonType.Writer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// `Operator.Usage`. With `Global`, it makes the same call to each other datacenter in turn, so
/// that each checks the caller's token. Only the read of this datacenter can block.
final class UsageMethod {
  private static final Writer<Usage> USAGE = Usage.JSON::write;

  private UsageMethod() {}

  static CompletableFuture<ObjectNode> answer(Call call) {
    CompletableFuture<ObjectNode> local =
        call.read(new Usage.Count(), USAGE)
            .thenApply(answer -> {
              ObjectNode reply = answer.meta();
              reply.putObject("Usage").set(call.datacenter(), answer.value());
              return reply;
            });
    return call.flag("Global")
        ? local.thenCompose(reply ->
            call.follow(call.agent().datacenters())
                .thenCompose(all -> withOthers(call, reply, all)))
        : local;
  }

  private static CompletableFuture<ObjectNode> withOthers(
      Call call, ObjectNode reply, List<DatacenterCoordinates> all) {
    CompletableFuture<ObjectNode> total = completedFuture(reply);
    for (DatacenterCoordinates each : all) {
      String name = each.datacenter();
      if (!name.equals(call.datacenter())) {
        total =
            total
                .thenCompose(_ -> usageOf(call, name))
                .thenApply(usage -> {
                  reply.withObjectProperty("Usage").set(name, usage);
                  return reply;
                });
      }
    }
    return total;
  }

  private static CompletableFuture<JsonNode> usageOf(Call call, String datacenter) {
    ConsulCall sent = call.sent;
    Bytes request =
        WireEncoder.encode(
            call.method.request, call.only("Token", "AllowStale", "RequireConsistent"));
    var remote =
        new ConsulCall(
            sent.method(),
            request,
            sent.agent(),
            sent.origin(),
            datacenter,
            false,
            sent.hops(),
            sent.release());
    return call.follow(call.methods.start(remote))
        .thenApply(reply ->
            WireDecoder.decode(call.shape(call.method.replyShape), reply)
                .path("Usage")
                .path(datacenter));
  }
}
