package org.consulkv.dns.lookup;

/// The object of the catalog without which a question has no answer.
///
/// @param name of a service or node; otherwise empty
public record Target(Kind kind, String name) {
  /// The kinds of objects.
  public enum Kind {
    SERVICE,
    NODE,
    QUERY,
    /// The proxies or gateways of a service.
    MESH,
    /// The owner of an address, for a reverse lookup.
    ADDRESS,
    /// The question is about the zone, or its name contains the answer.
    ZONE,
    /// The name has a form that cannot exist.
    IMPOSSIBLE
  }

  public static Target of(Zone zone, Question question) {
    if (!zone.contains(question.name())) {
      return new Target(Kind.ADDRESS, "");
    }
    if (question.isAboutZone()) {
      return new Target(Kind.ZONE, "");
    }
    return switch (ParsedName.of(zone.labels(question.name()), question.type())) {
      case ParsedName.OfService it -> new Target(Kind.SERVICE, it.service());
      case ParsedName.OfNode it -> new Target(Kind.NODE, it.node());
      case ParsedName.OfQuery _ -> new Target(Kind.QUERY, "");
      case ParsedName.OfConnect _, ParsedName.OfIngress _ -> new Target(Kind.MESH, "");
      case ParsedName.OfAddress _ -> new Target(Kind.ZONE, "");
      case ParsedName.Apex _, ParsedName.Unknown _ -> new Target(Kind.IMPOSSIBLE, "");
    };
  }
}
