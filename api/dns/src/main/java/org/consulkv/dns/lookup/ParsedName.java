package org.consulkv.dns.lookup;

import java.util.List;
import java.util.Optional;
import org.xbill.DNS.Type;

/// The subject of a name in the agent's domains. An empty datacenter stands for the agent's own.
sealed interface ParsedName {
  /// The domain itself.
  record Apex() implements ParsedName {}

  /// `web1.node.consul`.
  record OfNode(String node, Optional<String> datacenter) implements ParsedName {}

  /// `web.service.consul`, `primary.web.service.consul`, or `_web._primary.service.consul`.
  record OfService(String service, Optional<String> tag, Optional<String> datacenter)
      implements ParsedName {}

  /// `web.connect.consul`: the instances through which the service mesh reaches a service.
  record OfConnect(String service, Optional<String> datacenter) implements ParsedName {}

  /// `nearest-web.query.consul`.
  record OfQuery(String nameOrId, Optional<String> datacenter) implements ParsedName {}

  /// `0a000001.addr.consul`.
  record OfAddress(String hex) implements ParsedName {}

  /// A name that cannot exist.
  record Unknown() implements ParsedName {}

  ParsedName UNKNOWN = new Unknown();

  /// @param labels in lower case, without the domain
  /// @param type in questions for SRV records, the label `service` is optional
  static ParsedName of(List<String> labels, int type) {
    if (labels.isEmpty()) {
      return new Apex();
    }
    int word = labels.size() - 1;
    while (word >= 0 && !isWord(labels.get(word))) {
      word--;
    }
    if (word < 0) {
      return type == Type.SRV ? withoutWord(labels) : UNKNOWN;
    }
    List<String> after = labels.subList(word + 1, labels.size());
    boolean one = after.size() <= 1 || (after.size() == 2 && after.get(1).equals("dc"));
    if (word == 0 || !one) {
      return UNKNOWN;
    }
    return about(labels.get(word), labels.subList(0, word), after.stream().findFirst());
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
      case "service" -> service(before, datacenter);
      case "query" -> new OfQuery(query(before), datacenter);
      case "addr" -> before.size() == 1 ? new OfAddress(before.getFirst()) : UNKNOWN;
      case "connect" -> before.size() == 1 ? new OfConnect(before.getFirst(), datacenter) : UNKNOWN;
      default -> UNKNOWN; // `ingress` and `virtual` are not supported.
    };
  }

  private static ParsedName service(List<String> before, Optional<String> datacenter) {
    if (isRfc2782(before)) {
      String tag = before.get(1).substring(1);
      return new OfService(
          before.getFirst().substring(1),
          Optional.of(tag).filter(text -> !text.equals("tcp")),
          datacenter);
    }
    List<String> tag = before.subList(0, before.size() - 1);
    return new OfService(
        before.getLast(),
        tag.isEmpty() ? Optional.empty() : Optional.of(String.join(".", tag)),
        datacenter);
  }

  private static String query(List<String> before) {
    return isRfc2782(before) && before.get(1).equals("_tcp")
        ? before.getFirst().substring(1)
        : String.join(".", before);
  }

  /// `_web._tcp.consul` and `_web._tcp.dc1.consul`.
  private static ParsedName withoutWord(List<String> labels) {
    if (labels.size() > 3 || labels.size() < 2 || !isRfc2782(labels.subList(0, 2))) {
      return UNKNOWN;
    }
    return service(labels.subList(0, 2), labels.stream().skip(2).findFirst());
  }

  /// Whether the labels are a service and a protocol, such as `_web._tcp`.
  ///
  /// @see "RFC 2782"
  private static boolean isRfc2782(List<String> labels) {
    return labels.size() == 2
        && labels.stream().allMatch(label -> label.length() > 1 && label.startsWith("_"));
  }
}
