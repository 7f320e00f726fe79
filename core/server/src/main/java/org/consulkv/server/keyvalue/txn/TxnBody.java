package org.consulkv.server.keyvalue.txn;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.discovery.catalog.CatalogBody;
import org.consulkv.server.discovery.catalog.RegistrationValidator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.Key;
import org.consulkv.state.txn.CatalogVerb;
import org.consulkv.state.txn.KvVerb;
import org.consulkv.state.txn.TxnCommand;
import org.consulkv.state.txn.TxnOp;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Reads the operations of a transaction.
///
/// Threading: confined to the thread of its request.
public final class TxnBody {
  private static final List<String> KINDS = List.of("KV", "Node", "Service", "Check");
  private static final List<String> KV_FIELDS =
      List.of("Verb", "Key", "Value", "Flags", "Index", "Session", "TTL", "Binding");
  private static final List<String> BRANCHES = List.of("If", "Then", "Else");

  private final Extensions extensions;
  private final String datacenter;
  private final long maxValueBytes;
  private final int maxOperations;
  private int bindings;

  /// Reads the fields of keys that Consul does not have.
  public interface Extensions {
    Duration ttl(String text);

    Binding binding(JsonObject fields) throws JsonDecodeException;
  }

  public TxnBody(Extensions extensions, String datacenter, long maxValueBytes, int maxOperations) {
    this.maxOperations = maxOperations;
    this.extensions = extensions;
    this.datacenter = datacenter;
    this.maxValueBytes = maxValueBytes;
  }

  /// The number of JSON values in a body of this length. It grows with `limits.txn_max_req_len`.
  public static int maxValues(int bodyBytes) {
    return Math.max(JsonReader.MAX_VALUES, bodyBytes / 8);
  }

  /// @param details whether results include TTLs and fencing numbers
  public TxnCommand read(JsonNode root, boolean details) throws JsonDecodeException {
    if (root.isObject()) {
      JsonObject fields = JsonObject.of(root);
      if (BRANCHES.stream().anyMatch(fields::mentions)) {
        TxnCommand command = conditional(fields.onlyKnows(BRANCHES), details);
        refuseNullOperations(root);
        return command;
      }
    }
    return new TxnCommand(operations(root), null, details);
  }

  /// Other lists skip null elements. Here a skipped condition would count as true.
  private static void refuseNullOperations(JsonNode branches) {
    for (Map.Entry<String, JsonNode> branch : branches.properties()) {
      for (JsonNode operation : branch.getValue()) {
        if (operation.isNull()) {
          throw badRequest("Invalid " + branch.getKey() + ": an operation is null");
        }
      }
    }
  }

  private TxnCommand conditional(JsonObject fields, boolean details) throws JsonDecodeException {
    List<TxnOp> all = new ArrayList<>(branch(fields, "If"));
    if (!all.stream().allMatch(op -> op instanceof TxnOp.KvOp kv && kv.verb().isCheck())) {
      throw badRequest(
          "Invalid If: a condition must have a key and the verb check-index, check-session,"
              + " check-not-exists, check-lock or check-unlocked");
    }
    int thenStart = all.size();
    all.addAll(branch(fields, "Then"));
    int elseStart = all.size();
    all.addAll(branch(fields, "Else"));
    return new TxnCommand(all, new TxnCommand.Branches(thenStart, elseStart), details);
  }

  private static List<String> verbs(Predicate<KvVerb> condition) {
    return Stream.of(KvVerb.values()).filter(condition).map(KvVerb::word).toList();
  }

  /// Refuses unknown verbs at once, because a branch that is rarely taken would hide them.
  private List<TxnOp> branch(JsonObject fields, String name) throws JsonDecodeException {
    List<TxnOp> operations = new ArrayList<>();
    for (JsonObject element : fields.objects(name)) {
      TxnOp operation = operation(element);
      if (operation == null || operation instanceof TxnOp.UnknownVerb) {
        throw badRequest(
            "Invalid "
                + name
                + ": operation "
                + operations.size()
                + " has no known verb; those for keys are "
                + Choices.list(verbs(_ -> true)));
      }
      operations.add(operation);
    }
    return operations;
  }

  private List<TxnOp> operations(JsonNode list) throws JsonDecodeException {
    if (list.isNull()) {
      return List.of();
    }
    if (!list.isArray()) {
      throw JsonObject.mismatch(list, "a list of operations");
    }
    List<TxnOp> operations = new ArrayList<>(list.size());
    for (JsonNode element : list) {
      TxnOp operation = operation(JsonObject.of(element));
      if (operation != null) {
        operations.add(operation);
      }
    }
    return Collections.unmodifiableList(operations);
  }

  /// Returns null for an element without an operation, which is ignored.
  private @Nullable TxnOp operation(JsonObject fields) throws JsonDecodeException {
    fields.onlyKnows(KINDS);
    JsonObject kv = fields.object("KV");
    if (kv != null) {
      return key(kv);
    }
    JsonObject node = fields.object("Node");
    if (node != null) {
      return node(node);
    }
    JsonObject service = fields.object("Service");
    if (service != null) {
      return service(service);
    }
    JsonObject check = fields.object("Check");
    return check == null ? null : check(check);
  }

  private TxnOp key(JsonObject fields) throws JsonDecodeException {
    fields.onlyKnows(KV_FIELDS);
    String word = fields.text("Verb");
    Key key = Key.of(fields.text("Key"));
    Bytes value = fields.bytes("Value");
    KvWrites.requireSize(key, value, maxValueBytes);
    long flags = fields.unsigned("Flags");
    long index = fields.unsigned("Index");
    String session = fields.text("Session");
    Optional<KvVerb> verb = KvVerb.parse(word);
    Duration ttl = fields.has("TTL") ? extensions.ttl(fields.text("TTL")) : Duration.ZERO;
    if (!ttl.isZero() && verb.filter(KvVerb::takesTtl).isEmpty()) {
      throw badRequest(
          "Invalid TTL: not supported by the verb "
              + Quoting.go(word)
              + "; use "
              + Choices.list(verbs(KvVerb::takesTtl)));
    }
    JsonObject checks = fields.object("Binding");
    if (checks != null && verb.filter(KvVerb::takesBinding).isEmpty()) {
      throw badRequest(
          "Invalid Binding: not supported by the verb "
              + Quoting.go(word)
              + "; use "
              + Choices.list(verbs(KvVerb::takesBinding)));
    }
    if (checks == null && verb.equals(Optional.of(KvVerb.BIND))) {
      throw badRequest("Missing Binding: the verb bind needs one; {} removes all checks");
    }
    // The number of operations is checked later, but a binding compiles patterns when it is read.
    if (checks != null && ++bindings > maxOperations) {
      throw new ApiException(
          ErrorKind.TOO_LARGE,
          "Transaction contains too many operations (more than " + maxOperations + ")");
    }
    Binding binding = checks == null ? null : extensions.binding(checks);
    // A missing key is reported before an unknown verb.
    return verb.isPresent() || key.encoded().isEmpty()
        ? new TxnOp.KvOp(verb.orElse(KvVerb.GET), key, value, flags, index, session, ttl, binding)
        : new TxnOp.UnknownVerb("KV", word);
  }

  private TxnOp node(JsonObject fields) throws JsonDecodeException {
    fields.onlyKnows(List.of("Verb", "Node"));
    String word = fields.text("Verb");
    Optional<CatalogVerb> verb = CatalogVerb.parse(word);
    Node node = CatalogBody.node(fields.object("Node"), datacenter);
    if (verb.filter(CatalogVerb::writes).isPresent()) {
      requireNodeId(node);
    }
    return verb.isPresent()
        ? new TxnOp.NodeOp(verb.get(), node)
        : new TxnOp.UnknownVerb("Node", word);
  }

  private static void requireNodeId(Node node) {
    try {
      RegistrationValidator.requireNodeId(node);
    } catch (ApiException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, String.valueOf(e.getMessage()), e);
    }
  }

  private TxnOp service(JsonObject fields) throws JsonDecodeException {
    fields.onlyKnows(List.of("Verb", "Node", "Service"));
    String word = fields.text("Verb");
    Optional<CatalogVerb> verb = CatalogVerb.parse(word);
    Service service = CatalogBody.service(fields.object("Service"), fields.text("Node"));
    return verb.isPresent()
        ? new TxnOp.ServiceOp(verb.get(), RegistrationValidator.withValidWeights(service))
        : new TxnOp.UnknownVerb("Service", word);
  }

  private TxnOp check(JsonObject fields) throws JsonDecodeException {
    fields.onlyKnows(List.of("Verb", "Check"));
    String word = fields.text("Verb");
    Optional<CatalogVerb> verb = CatalogVerb.parse(word);
    Check check = CatalogBody.check(fields.object("Check"), "");
    return verb.isPresent()
        ? new TxnOp.CheckOp(verb.get(), check)
        : new TxnOp.UnknownVerb("Check", word);
  }

  private static ApiException badRequest(String message) {
    return new ApiException(ErrorKind.BAD_REQUEST, message);
  }
}
