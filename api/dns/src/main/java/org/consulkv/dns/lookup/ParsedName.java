package org.consulkv.dns.lookup;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.xbill.DNS.Type;

/// The subject of a name in the agent's domains. An empty datacenter stands for the agent's own.
sealed interface ParsedName {
  /// The domain itself.
  record Apex() implements ParsedName {}

  /// `web1.node.consul`.
  record OfNode(String node, Optional<String> datacenter) implements ParsedName {}

  /// `web.service.consul`, `primary.web.service.consul`, or `_web._primary.service.consul`.
  ///
  /// @param port the name of a port, as in `web.service.http.port.consul`
  record OfService(
      String service, Optional<String> tag, Optional<String> port, Optional<String> datacenter)
      implements ParsedName {}

  /// `web.connect.consul`: the instances through which the service mesh reaches a service.
  record OfConnect(String service, Optional<String> datacenter) implements ParsedName {}

  /// `web.ingress.consul`: the ingress gateways in front of a service.
  record OfIngress(String service, Optional<String> datacenter) implements ParsedName {}

  /// `nearest-web.query.consul`.
  record OfQuery(String nameOrId, Optional<String> datacenter) implements ParsedName {}

  /// `0a000001.addr.consul`.
  record OfAddress(String hex) implements ParsedName {}

  /// A name that cannot exist.
  record Unknown() implements ParsedName {}

  default Optional<String> datacenter() {
    return Optional.empty();
  }

  /// @param labels in lower case, without the domain
  /// @param type in queries for SRV records, the label `service` is optional
  static ParsedName of(List<String> labels, int type) {
    if (labels.isEmpty()) {
      return new Apex();
    }
    // Pairs such as `http.port` and `dc1.dc` follow the subject, in any order.
    Map<String, String> pairs = new HashMap<>();
    List<String> rest = labels;
    while (endsWithPair(rest)) {
      if (pairs.put(rest.getLast(), rest.get(rest.size() - 2)) != null) {
        return new Unknown();
      }
      rest = rest.subList(0, rest.size() - 2);
    }
    int word = lastWord(rest);
    boolean implied = word < 0 && type == Type.SRV && startsAsRfc2782(rest);
    if (word < 1 && !implied) {
      return new Unknown();
    }
    List<String> after = rest.subList(implied ? 2 : word + 1, rest.size());
    if (after.size() > (pairs.containsKey("dc") ? 0 : 1)
        || !pairs.getOrDefault("ns", "default").equals("default")
        || !pairs.getOrDefault("ap", "default").equals("default")) {
      return new Unknown();
    }
    Optional<String> datacenter =
        Optional.ofNullable(after.isEmpty() ? pairs.get("dc") : after.getFirst());
    Optional<String> port = Optional.ofNullable(pairs.get("port"));
    if (implied || rest.get(word).equals("service")) {
      return service(rest.subList(0, implied ? 2 : word), port, datacenter);
    }
    return port.isPresent()
        ? new Unknown()
        : about(rest.get(word), rest.subList(0, word), datacenter);
  }

  /// In `web.service.dc`, the last label is the name of a datacenter and does not end a pair.
  private static boolean endsWithPair(List<String> labels) {
    if (labels.size() < 4) {
      return false;
    }
    List<String> before = labels.subList(0, labels.size() - 2);
    return switch (labels.getLast()) {
      case "dc", "port", "ns", "ap" ->
          lastWord(before) > 0 || (startsAsRfc2782(before) && lastWord(labels) < 0);
      default -> false;
    };
  }

  /// The position of the last label that says what the name is about; -1 if there is none.
  private static int lastWord(List<String> labels) {
    int word = labels.size() - 1;
    while (word >= 0 && !isWord(labels.get(word))) {
      word--;
    }
    return word;
  }

  private static boolean isWord(String label) {
    return switch (label) {
      case "node", "service", "query", "addr", "connect", "ingress", "virtual" -> true;
      default -> false;
    };
  }

  private static ParsedName about(String word, List<String> before, Optional<String> datacenter) {
    return switch (word) {
      case "node" -> new OfNode(String.join(".", before), datacenter);
      case "query" -> new OfQuery(query(before), datacenter);
      case "addr" -> before.size() == 1 ? new OfAddress(before.getFirst()) : new Unknown();
      case "connect" ->
          before.size() == 1 ? new OfConnect(before.getFirst(), datacenter) : new Unknown();
      case "ingress" ->
          before.size() == 1 ? new OfIngress(before.getFirst(), datacenter) : new Unknown();
      default -> new Unknown(); // Only Envoy can route the addresses of `virtual`.
    };
  }

  private static ParsedName service(
      List<String> before, Optional<String> port, Optional<String> datacenter) {
    if (isRfc2782(before)) {
      String tag = before.get(1).substring(1);
      return new OfService(
          before.getFirst().substring(1),
          Optional.of(tag).filter(text -> !text.equals("tcp")),
          port,
          datacenter);
    }
    List<String> tag = before.subList(0, before.size() - 1);
    return new OfService(
        before.getLast(),
        tag.isEmpty() ? Optional.empty() : Optional.of(String.join(".", tag)),
        port,
        datacenter);
  }

  private static String query(List<String> before) {
    return isRfc2782(before) && before.get(1).equals("_tcp")
        ? before.getFirst().substring(1)
        : String.join(".", before);
  }

  private static boolean startsAsRfc2782(List<String> labels) {
    return labels.size() >= 2 && isRfc2782(labels.subList(0, 2));
  }

  /// Whether the labels are a service and a protocol, such as `_web._tcp`.
  ///
  /// @see "RFC 2782"
  private static boolean isRfc2782(List<String> labels) {
    return labels.size() == 2
        && labels.stream().allMatch(label -> label.length() > 1 && label.startsWith("_"));
  }
}
