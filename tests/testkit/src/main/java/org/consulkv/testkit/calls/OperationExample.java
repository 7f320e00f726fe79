package org.consulkv.testkit.calls;

import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consulkv.base.binary.Bytes;

/// A valid call of a remote operation. Each needs one in [#of]: with it, `RpcPermissionsTest` tries
/// every kind of token, `CallBoundsTest` derives hostile input, and `WaiterBoundsTest` opens calls
/// that wait and are never read.
///
/// @param rules the weakest ones that are sufficient; empty if the call needs no permission
/// @param operation the request message of the `rpc`
/// @param revealed a part of the result that only a permitted caller gets; may be empty if all
///   others are refused
/// @param readsState whether it can wait for a change, or return much of the state
public record OperationExample(
    String rules, Message operation, String revealed, boolean readsState) {
  private static final String READ =
      "node_prefix \"\" {policy=\"read\"} service_prefix \"\" {policy=\"read\"} ";
  private static final String READ_KEYS = "key_prefix \"\" {policy=\"read\"}";
  private static final String MINE = "service \"mine\" {policy=\"write\"}";
  private static final String BEATING = "service \"beating\" {policy=\"write\"}";
  private static final String ADDRESS = "10.0.0.9";
  private static final int SRV = 33;

  /// The caller of a test, and the data of its server, which has the service `web`. In
  /// `RpcPermissionsTest`, its instance has the address 10.0.0.9, the prepared query `q` finds it,
  /// its check and the keys contain the word `protected`, the key `beating` has a TTL check, and
  /// the service `failing` has a check of the same name. The agentless instance `beating` has the
  /// TTL checks `beating` and `beating-too`.
  ///
  /// @param node a node with an instance of `web`
  /// @param instance the id of that instance
  /// @param prefix a prefix of keys; another one for each call that must not share its result
  public record Subjects(
      String secret, String node, String instance, String prefix, Bytes publicKey) {}

  /// Empty if the method is no remote operation, or has no example yet.
  public static Optional<OperationExample> of(String method, Subjects it) {
    String node = it.node();
    String ownNode = "node \"" + node + "\" {policy=\"write\"}";
    byte[] key = it.publicKey().shared();
    return Optional.ofNullable(
        switch (method) {
          case "acl.resolve" -> action(READ_KEYS, "KEY");
          case "acl.global-token" -> action(READ_KEYS, "KEY", 1, it.secret(), 2, "dc2");
          case "acl.changes" -> read("acl = \"write\"", "Master Token", 2, 1);
          case "agentless.register" -> action(MINE, "", 1, agentless(), 2, ttlCheck());
          case "agentless.deregister" -> action(BEATING, "", 1, "", 2, "beating-too");
          case "agentless.maintain" -> action(BEATING, "", 1, "_agentless", 2, "beating", 4, "why");
          case "agentless.heartbeat" ->
              action(
                  BEATING, "", 1, "beating", 3, Message.of(1, "passing", 2, "note", 3, "request"));
          case "agentless.ttl-registration" -> action(BEATING, "", 1, "beating");
          case "agentless.address" -> action(BEATING, "", 1, "beating");
          case "agentless.instances" -> read(READ, "beating", 2, "beating");
          case "agentless.existing" -> read(READ, "beating", 1, "beating");
          case "catalog.view" -> read(READ, "protected", 1, node);
          case "catalog.alias" -> read(READ, "protected", 1, node, 2, it.instance());
          case "catalog.entry" -> read(READ, "", 1, node);
          case "catalog.proxy-defaults" -> read(READ, "web");
          case "catalog.change" ->
              action(
                  "service \"mine\" {policy=\"write\"}",
                  "",
                  1,
                  Message.of(1, registration(node)),
                  2,
                  1);
          case "catalog.coordinate" ->
              action(ownNode, "", 1, Message.of(1, node, 3, origin()), 2, 1);
          case "catalog.fail-check" ->
              action(ownNode, "", 1, node, 2, "failing", 3, "failing", 4, "output");
          case "catalog.recover-check" ->
              action(ownNode, "", 1, node, 2, "recovering", 3, "failing");
          case "catalog.held" -> action("", "", 1, "web");
          case "catalog.datacenters" -> action("", "");
          case "catalog.instances" -> read(READ, ADDRESS, 1, "web", 3, node);
          case "catalog.node-names" -> read(READ, "\n" + (char) node.length() + node);
          case "catalog.services" -> read(READ, "web");
          case "catalog.selected-services" -> read(READ, "web", 2, "ServiceName == web");
          case "config.changes" -> read(READ, "");
          case "connect.roots" -> read("", "");
          case "connect.create" -> action("", "");
          case "connect.sign" ->
              action("service \"mine\" {policy=\"write\"}", "CERTIFICATE", 1, "mine", 2, key);
          case "connect.sign-intermediate" ->
              action("operator = \"write\"", "CERTIFICATE", 1, "ec", 2, key);
          case "discovery-chain.read" ->
              read(READ, "web", 1, Message.of(1, "web", 2, "dc1", 3, "dc1", 4, Message.of()));
          case "dns.lookup" ->
              read(
                  READ,
                  "\n\0\0\t",
                  1,
                  "\3web\7service\6consul\0",
                  2,
                  SRV,
                  3,
                  Message.of(1, "consul.", 8, Message.of()));
          case "intentions.match" -> read(READ, "web", 2, Message.of(1, "web", 2, "web"));
          case "key-checks.assigned" -> read(ownNode, "", 1, node, 2, it.prefix().length());
          case "key-checks.report" ->
              action(ownNode, "", 1, node, 2, Message.of(1, "id", 2, "passing", 3, "output"));
          case "key-checks.heartbeat" ->
              action(
                  "key \"beating\" {policy=\"write\"}", "", 1, "beating", 2, "passing", 3, "note");
          case "key-checks.ttl-check" ->
              action("key \"beating\" {policy=\"write\"}", "", 1, "beating");
          case "key-checks.move" -> action(ownNode, "", 1, "former", 2, node);
          case "maintenance.redeem" -> action(ownNode, "", 1, node, 2, "ticket", 4, "error");
          case "members.is-agent" -> action("operator = \"write\"", "", 1, node);
          case "members.restart" -> action(ownNode, "", 1, node, 2, 1);
          case "node.fence" -> action(ownNode, "", 1, node);
          case "overload.missed" -> action(ownNode, "", 1, node);
          case "overload.report" -> action("operator = \"write\"", "", 1, node, 4, "summary");
          case "query.execute" -> read(READ, ADDRESS, 1, "q", 2, Message.of());
          case "query.fail-over" ->
              read(
                  READ,
                  ADDRESS,
                  1,
                  Message.of(1, Message.of(1, Message.of()), 5, Message.of(1, "web")));
          case "state.version" -> action("", "");
          case "upgrade.status" -> action("operator = \"read\"", "");
          case "upgrade.finalize" -> action("operator = \"write\"", "");
          case "view.changes" ->
              read(READ_KEYS, "protected", 1, 3, 2, it.prefix(), 3, Message.of(), 5, 16 << 20);
          default -> null;
        });
  }

  private static OperationExample read(String rules, String revealed, Object... fields) {
    return new OperationExample(rules, Message.of(fields), revealed, true);
  }

  private static OperationExample action(String rules, String revealed, Object... fields) {
    return new OperationExample(rules, Message.of(fields), revealed, false);
  }

  private static Message registration(String node) {
    Message service = Message.of(1, node, 2, "mine", 3, "mine", 16, Message.of(2, Message.of()));
    Message check = Message.of(1, node, 2, "mine", 7, "mine", 15, Message.of());
    return Message.of(1, Message.of(2, node), 2, 1, 3, service, 4, check);
  }

  private static Message agentless() {
    return Message.of(2, "mine", 3, "mine", 7, ADDRESS, 16, Message.of(2, Message.of()));
  }

  private static Message ttlCheck() {
    Message own =
        Message.of(2, "ttl", 4, "{}", 5, Message.of(1, TimeUnit.HOURS.toNanos(1)), 6, "passing");
    return Message.of(1, "mine", 2, "mine", 4, "mine", 7, own);
  }

  /// A coordinate whose eight dimensions are 0.
  private static byte[] origin() {
    return "\t\0\0\0\0\0\0\0\0".repeat(8).getBytes(StandardCharsets.ISO_8859_1);
  }

  /// An `OperationCall` that is answered at once.
  public static Message call(String secret, Message operation) {
    return Message.of(1, Message.of(1, secret, 3, Message.of(), 4, Message.of()), 2, operation);
  }

  /// An `OperationCall` that waits for ten minutes.
  public Message blocking(String secret, long index) {
    Message query = Message.of(5, index, 6, TimeUnit.MINUTES.toNanos(10));
    return Message.of(1, Message.of(1, secret, 3, query), 2, operation);
  }

  /// Whether an `OperationReply`, with one character for each byte, starts with a result.
  public static boolean hasResult(String reply) {
    return reply.startsWith("\n");
  }
}
