package org.consulkv.faults.fuzz;

import static org.consulkv.faults.consul.ConsulWire.latin;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.consul.GrpcWire;
import org.consulkv.faults.consul.RecordedCall;
import org.consulkv.testkit.seed.Gen;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/// Generates the input of Consul's client agents, with changes.
final class ConsulInput {
  /// Texts that would select another route or parameter if they were not encoded.
  static final List<String> INJECTIONS =
      List.of(
          "../../agent/self",
          "../../../agent/self",
          "%2e%2e/%2e%2e/agent/self",
          "/v1/agent/self",
          "a?recurse&dc=dc1#",
          "a&index=0",
          "a HTTP/1.1\r\n\r\nGET /v1/agent/self",
          "self",
          "name/",
          "/",
          " ",
          "%",
          "\u00ff\0");

  private ConsulInput() {}

  /// Changes a value in a body, so that it stays MessagePack and no query blocks for long.
  static JsonNode body(Gen gen, JsonNode recorded) {
    JsonNode body = gen.onceIn(2) ? Mutation.json(gen, recorded) : injected(gen, recorded);
    RecordedCall.limitWait(body);
    return body;
  }

  private static JsonNode injected(Gen gen, JsonNode recorded) {
    JsonNode body = recorded.deepCopy();
    List<Runnable> changes = new ArrayList<>();
    String text = gen.oneOf(INJECTIONS);
    collect(body, text, changes);
    if (!changes.isEmpty()) {
      gen.oneOf(changes).run();
    }
    return body;
  }

  /// Adds an action for each field with a text, which replaces it.
  private static void collect(JsonNode value, String text, List<Runnable> changes) {
    for (var field : value.properties()) {
      if (field.getValue().isString()) {
        changes.add(() -> ((ObjectNode) value).put(field.getKey(), text));
      }
    }
    value.forEach(inner -> collect(inner, text, changes));
  }

  /// All bytes of a connection, which may be malformed on any level.
  static Bytes connection(Gen gen) {
    return gen.any(
        () -> start(ConsulWire.CALLS, Mutation.bytes(gen, parts(gen, () -> call(gen)))),
        () -> start(ConsulWire.YAMUX, damaged(gen, yamux(gen))),
        () -> start(ConsulWire.SNAPSHOT, damaged(gen, snapshot(gen))),
        () -> start(ConsulWire.GRPC, GrpcWire.PREFACE.concat(damaged(gen, grpc(gen)))),
        () -> start(gen.below(16), Mutation.bytes(gen, call(gen))));
  }

  private static Bytes start(int firstByte, Bytes rest) {
    return new MessageBuilder().number(firstByte, 1).add(rest).toBytes();
  }

  private static Bytes damaged(Gen gen, Bytes input) {
    return gen.onceIn(2) ? input : Mutation.bytes(gen, input);
  }

  private static Bytes parts(Gen gen, Supplier<Bytes> part) {
    return ConsulWire.joined(1 + gen.below(4), _ -> part.get());
  }

  /// Without the calls that would remove the only server.
  static RecordedCall recorded(Gen gen) {
    return gen.oneOf(
        RecordedCall.ALL.stream()
            .filter(call -> !call.method().startsWith("Operator.RaftRemovePeer"))
            .toList());
  }

  private static Bytes call(Gen gen) {
    RecordedCall call = recorded(gen);
    return ConsulWire.call(call.method(), body(gen, call.body()));
  }

  private static Bytes yamux(Gen gen) {
    return ConsulWire.joined(
        1 + gen.below(8),
        i ->
            gen.onceIn(3)
                ? ConsulWire.frame(
                    gen.below(5), gen.below(16), gen.below(8), gen.oneOf(0, 1, 1 << 18, -1))
                : ConsulWire.stream(
                    i,
                    gen.oneOf(0, 0, ConsulWire.FIN, ConsulWire.RST),
                    damaged(gen, parts(gen, () -> call(gen)))));
  }

  private static Bytes snapshot(Gen gen) {
    ObjectNode request =
        ConsulWire.object("{'AllowStale':false,'Datacenter':'dc1','Token':''}")
            .put("Op", gen.below(3));
    return ConsulWire.encode(gen.onceIn(2) ? request : body(gen, request))
        .concat(latin("\u001f\u008b\b"))
        .concat(gen.bytes(gen.size()));
  }

  private static Bytes grpc(Gen gen) {
    return ConsulWire.joined(
        1 + gen.below(8),
        i -> {
          String service = gen.onceIn(2) ? "web" : gen.oneOf(INJECTIONS);
          String token = gen.onceIn(4) ? gen.oneOf(INJECTIONS) : "";
          return gen.onceIn(4)
              ? GrpcWire.frame(
                  gen.below(11), gen.below(64), gen.below(8), gen.bytes(gen.oneOf(4, 8, 12)))
              : GrpcWire.subscribe(i, damaged(gen, GrpcWire.request(service, token)));
        });
  }
}
