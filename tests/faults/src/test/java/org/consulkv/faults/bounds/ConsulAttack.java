package org.consulkv.faults.bounds;

import static org.consulkv.faults.consul.ConsulWire.CALLS;
import static org.consulkv.faults.consul.ConsulWire.DATA;
import static org.consulkv.faults.consul.ConsulWire.GRPC;
import static org.consulkv.faults.consul.ConsulWire.PING;
import static org.consulkv.faults.consul.ConsulWire.RST;
import static org.consulkv.faults.consul.ConsulWire.SNAPSHOT;
import static org.consulkv.faults.consul.ConsulWire.SYN;
import static org.consulkv.faults.consul.ConsulWire.WINDOW_UPDATE;
import static org.consulkv.faults.consul.ConsulWire.YAMUX;
import static org.consulkv.faults.consul.ConsulWire.call;
import static org.consulkv.faults.consul.ConsulWire.encode;
import static org.consulkv.faults.consul.ConsulWire.frame;
import static org.consulkv.faults.consul.ConsulWire.header;
import static org.consulkv.faults.consul.ConsulWire.joined;
import static org.consulkv.faults.consul.ConsulWire.latin;
import static org.consulkv.faults.consul.ConsulWire.object;
import static org.consulkv.faults.consul.ConsulWire.stream;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.faults.consul.ConsulWire;
import org.consulkv.faults.consul.GrpcWire;
import tools.jackson.databind.node.ObjectNode;

/// The endless input of each connection of a flood in Consul's protocol.
///
/// @param protocol the first byte inside TLS
/// @param part returns the part of the input at a position
record ConsulAttack(String name, int protocol, IntFunction<Bytes> part) {
  /// A service whose name has many spellings, and many instances.
  static final String SERVICE = "manyinstancesofone";

  /// @param reader a token that may read everything in the catalog, and all keys
  /// @param manager a management token other than the [Bystander]'s, because a token is one caller
  static List<ConsulAttack> all(String reader, String manager) {
    return Stream.of(
            calls(reader),
            reads(reader),
            frames(),
            snapshots(manager),
            subscriptions(reader),
            sidecars(reader, manager))
        .flatMap(List::stream)
        .toList();
  }

  private static List<ConsulAttack> calls(String reader) {
    ObjectNode entry = object("{}");
    entry
        .putArray(ConsulWire.WRAPPED)
        .add("service-defaults")
        .addObject()
        .putPOJO("More", list(250_000, "\u0080"));
    return List.of(
        repeating("empty calls", latin("\u0080\u00c0")),
        repeating("unknown methods", call("x", object("{}"))),
        repeating("pings", call("Status.Ping", object("{}"))),
        repeating("huge lengths", header("KVS.Apply").concat(latin("\u00dd\u007f\u00ff\u00ff"))),
        repeating("deep lists", header("KVS.Apply").concat(latin("\u0091".repeat(999_999) + "1"))),
        repeating(
            "many maps",
            call("Catalog.Register", object("{}").putPOJO("Checks", list(250_000, "\u0080")))),
        repeating("many maps in a byte string", call("ConfigEntry.Apply", entry)),
        repeating(
            "long texts", call("Catalog.Register", object("{}").put("Node", "\1".repeat(4 << 20)))),
        repeating(
            "expensive rules",
            call(
                "ACL.PolicySet",
                object("{'Policy':{'Name':'a','Rules':'%s'}}".formatted("a{}".repeat(300_000))))),
        onStreams("blocking queries", call("Catalog.NodeServices", blocking().put("Node", "a"))),
        onStreams(
            "blocking queries with many maps",
            call(
                "Catalog.NodeServices",
                blocking().put("Node", "a").putPOJO("More", list(15_000, "\u0080")))),
        onStreams(
            "blocking queries with long names",
            call("Catalog.NodeServices", blocking().put("Node", "\u00ff".repeat(15_000)))),
        onStreams(
            "blocking queries with many tags",
            call(
                "Health.ServiceNodes",
                blocking()
                    .put("Token", reader)
                    .put("ServiceName", "a")
                    .put("TagFilter", true)
                    .putPOJO("ServiceTags", list(7_000, "\u00a1a")))));
  }

  private static List<ConsulAttack> reads(String reader) {
    ObjectNode request = object("{'ServiceName':'web','Key':'load/'}").put("Token", reader);
    Bytes dump = call("Internal.NodeDump", request);
    String filter = "Service.ID matches `" + "(.?)".repeat(100) + "x`";
    Bytes name = encode(object("{'Name':'web'}"));
    ObjectNode match = request.deepCopy();
    match
        .putObject("Match")
        .put("Type", "destination")
        .putPOJO("Entries", new MsgWriter().array(64).append(joined(64, _ -> name)).toBytes());
    return List.of(
        repeating("all nodes", dump),
        repeating("all instances without a token", call("Internal.ServiceDump", object("{}"))),
        repeating("the same intentions many times", call("Intention.Match", match)),
        onStreams("all keys", call("KVS.List", request)),
        onStreams(
            "many instances",
            call("Health.ServiceNodes", request.deepCopy().put("ServiceName", SERVICE))),
        onStreams(
            "expensive filters",
            call("Health.ServiceNodes", request.deepCopy().put("Filter", filter))),
        batched(
            "cancelled reads",
            YAMUX,
            i -> stream(i, 0, dump).concat(frame(WINDOW_UPDATE, RST, 2 * i + 1, 0))));
  }

  private static List<ConsulAttack> frames() {
    Bytes unknown = call("x", object("{}"));
    return List.of(
        batched("yamux pings", YAMUX, i -> frame(PING, SYN, 0, i)),
        onStreams("idle streams", Bytes.EMPTY),
        onStreams("streams with only a header", header("\u00ff".repeat(480))),
        onStreams(
            "unfinished calls",
            header("KVS.Apply").concat(latin("\u00db\0\7\0\0" + "a".repeat(200_000)))),
        onStreams("pipelined streams", joined(2_000, _ -> unknown)),
        batched(
            "frames of one byte",
            YAMUX,
            i ->
                i == 0
                    ? stream(0, 0, header("KVS.Apply").concat(latin("\u00dd\0\7\0\0")))
                    : frame(DATA, 0, 1, 1).concat(latin("a"))));
  }

  private static List<ConsulAttack> snapshots(String manager) {
    Bytes gzip = latin("\u001f\u008b\b\0\0\0\0\0\0\0");
    return Stream.of("", manager)
        .map(token -> {
          Bytes start = encode(object("{'Op':1}").put("Token", token)).concat(gzip);
          // Stored blocks of deflate without content, none of which is the last.
          Bytes blocks = latin("\0\0\0\u00ff\u00ff".repeat(2_000));
          return new ConsulAttack(
              "unfinished snapshots " + (token.isEmpty() ? "without" : "with") + " a token",
              SNAPSHOT,
              i -> i == 0 ? start : blocks);
        })
        .toList();
  }

  private static List<ConsulAttack> subscriptions(String reader) {
    String name = "\u00ff".repeat(1_900);
    Bytes ping = GrpcWire.frame(GrpcWire.PING, 0, 0, latin("12345678"));
    Bytes windows = latin("\0\4\0\0\0\1\0\4\0\0\0\2");
    return List.of(
        grpc("subscriptions", i -> GrpcWire.subscribe(i, GrpcWire.request(spelling(i), reader))),
        grpc(
            "subscriptions with long names",
            i -> GrpcWire.subscribe(i, GrpcWire.request(name + System.nanoTime(), ""))),
        grpc(
            "cancelled subscriptions",
            i ->
                GrpcWire.subscribe(i, GrpcWire.request(spelling(System.nanoTime()), ""))
                    .concat(GrpcWire.cancel(i))),
        grpc("HTTP/2 pings", _ -> ping),
        grpc(
            "HTTP/2 settings for many streams",
            i ->
                i < 4_000
                    ? GrpcWire.headers(i)
                    : GrpcWire.frame(GrpcWire.SETTINGS, 0, 0, windows)));
  }

  /// The watches of proxies, which have no result, and the summaries of the catalog.
  private static List<ConsulAttack> sidecars(String reader, String manager) {
    Bytes bundles = GrpcWire.bundlesOf("\u00ff".repeat(1_900));
    String method = "TrustBundleListByService";
    ObjectNode request = object("{}").put("Token", reader);
    return List.of(
        grpc(
            "watches of peering",
            i -> GrpcWire.watchPeering(i, method, manager, GrpcWire.bundlesOf("web"))),
        grpc(
            "watches of peering without a token",
            i -> GrpcWire.watchPeering(i, method, "", bundles)),
        grpc(
            "cancelled watches of peering",
            i ->
                GrpcWire.watchPeering(i, "PeeringList", manager, Bytes.EMPTY)
                    .concat(GrpcWire.cancel(i))),
        onStreams("watches of peered upstreams", call("Internal.PeeredUpstreams", blocking())),
        onStreams("summaries of the catalog", call("Internal.CatalogOverview", request)),
        onStreams(
            "summaries of the usage",
            call("Operator.Usage", object("{'Global':true}").put("Token", manager))));
  }

  private static String spelling(long capitals) {
    char[] name = SERVICE.toCharArray();
    for (int i = 0; i < name.length; i++) {
      name[i] = (capitals >> i & 1) == 0 ? name[i] : Character.toUpperCase(name[i]);
    }
    return new String(name);
  }

  private static ObjectNode blocking() {
    return object("{'MinQueryIndex':1000000000,'MaxQueryTime':9000000000000000000}");
  }

  private static Bytes list(int count, String element) {
    return new MsgWriter().array(count).append(latin(element.repeat(count))).toBytes();
  }

  private static ConsulAttack repeating(String name, Bytes call) {
    Bytes calls = joined(1 + 65_536 / call.length(), _ -> call);
    return new ConsulAttack(name, CALLS, _ -> calls);
  }

  private static ConsulAttack onStreams(String name, Bytes content) {
    return batched(name, YAMUX, i -> stream(i, 0, content));
  }

  private static ConsulAttack grpc(String name, IntFunction<Bytes> frames) {
    return batched(name, GRPC, i -> i == 0 ? GrpcWire.PREFACE : frames.apply(i));
  }

  /// Joins short parts, so that they do not each take a record of TLS.
  private static ConsulAttack batched(String name, int protocol, IntFunction<Bytes> part) {
    int count = 1 + 16_384 / part.apply(1).length();
    return new ConsulAttack(name, protocol, i -> joined(count, j -> part.apply(i * count + j)));
  }
}
