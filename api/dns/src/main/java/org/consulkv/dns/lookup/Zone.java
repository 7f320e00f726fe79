package org.consulkv.dns.lookup;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.config.AgentConfig;
import org.consulkv.config.api.DnsConfig;
import org.consulkv.config.cluster.NodeConfig;
import org.consulkv.state.catalog.Node;
import org.xbill.DNS.DClass;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.TextParseException;

/// The agent's domains, the names in them, and the TTLs of answers.
///
/// Threading: immutable, so thread-safe.
public final class Zone {
  private static final Name ARPA = Name.fromConstantString("arpa.");

  private final Name domain;
  private final Optional<Name> altDomain;
  private final String datacenter;
  private final ZoneSettings config;

  private Zone(Name domain, Optional<Name> altDomain, String datacenter, ZoneSettings config) {
    this.domain = domain;
    this.altDomain = altDomain;
    this.datacenter = datacenter;
    this.config = config;
  }

  /// @throws IllegalArgumentException if a domain is not a valid DNS name
  public static Zone of(AgentConfig config) {
    NodeConfig node = config.node();
    return of(ZoneSettings.of(node.domain(), config.dns()), node.datacenter());
  }

  /// @throws IllegalArgumentException if a domain is not a valid DNS name
  public static Zone of(ZoneSettings config, String datacenter) {
    return new Zone(
        domain("domain", config.domain()),
        config.altDomain().map(text -> domain("alt_domain", text)),
        datacenter,
        config);
  }

  private static Name domain(String key, String text) {
    try {
      return Name.fromString(text, Name.root);
    } catch (TextParseException e) {
      throw new IllegalArgumentException(key + ": " + e.getMessage(), e);
    }
  }

  /// The zone with which the servers of a datacenter answer this agent.
  ///
  /// @param other empty for this one
  public Zone in(String other) {
    return other.isEmpty() ? this : new Zone(domain, altDomain, other, config);
  }

  public ZoneSettings config() {
    return config;
  }

  /// Whether the name is in one of the agent's domains.
  public boolean contains(Name name) {
    return name.subdomain(domain) || (altDomain.isPresent() && name.subdomain(altDomain.get()));
  }

  /// Whether the name is an address for a reverse lookup.
  public static boolean isReverse(Name name) {
    return name.subdomain(ARPA);
  }

  /// The zone that answers a query for this name, so that all names in the answer are in the domain
  /// that was asked. For a name under `alt_domain`, the two domains change places.
  public Zone answering(Name name) {
    return isInAltDomain(name)
        ? new Zone(
            altDomain.orElseThrow(), Optional.of(domain), datacenter, config.withDomainsSwapped())
        : this;
  }

  /// The name for which to look up the answer: the domain for a question about the zone, because
  /// all its names have the same answer, and otherwise the name of the question.
  public Name representative(Question question) {
    Name name = question.name();
    return question.isAboutZone() && contains(name) ? answering(name).domain : name;
  }

  /// If one domain contains the other, the longer one counts.
  private boolean isInAltDomain(Name name) {
    return altDomain.isPresent()
        && name.subdomain(altDomain.get())
        && (!name.subdomain(domain) || altDomain.get().labels() > domain.labels());
  }

  /// The labels of a name in lower case, without the domain.
  List<String> labels(Name name) {
    Name own = isInAltDomain(name) ? altDomain.orElseThrow() : domain;
    return labels(name, name.labels() - own.labels());
  }

  /// The first labels of a name in lower case.
  static List<String> labels(Name name, int count) {
    List<String> labels = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      byte[] label = name.getLabel(i);
      labels.add(FoldedName.fold(new String(label, 1, label.length - 1, StandardCharsets.UTF_8)));
    }
    return labels;
  }

  boolean isElsewhere(ParsedName name) {
    return name.datacenter().isPresent() && !isLocal(name.datacenter().get());
  }

  boolean isLocal(String asked) {
    return asked.equals(datacenter);
  }

  String datacenter() {
    return datacenter;
  }

  /// Whether the node is in another datacenter than the client, and addresses are translated for
  /// the client.
  boolean isInOtherDatacenter(Node node) {
    String asker = config.translatesFor();
    return !asker.isEmpty()
        && !asker.equals(node.datacenter().isEmpty() ? datacenter : node.datacenter());
  }

  /// The name of a node, such as `web1.node.dc1.consul.`; empty if the name is too long for DNS.
  Optional<Name> nodeName(String node, String at) {
    return name(node + ".node." + at);
  }

  /// The name of a service, such as `web.service.dc1.consul.`.
  Optional<Name> serviceName(String service, String at) {
    return name(service + ".service." + at);
  }

  /// The name of an address, such as `0a000001.addr.dc1.consul.`.
  Optional<Name> addressName(byte[] address, String at) {
    return name(java.util.HexFormat.of().formatHex(address) + ".addr." + at);
  }

  private Optional<Name> name(String text) {
    return parsed(text, domain);
  }

  /// Parses an absolute name, with or without the final dot.
  static Optional<Name> hostName(String text) {
    return text.isBlank() ? Optional.empty() : parsed(text, Name.root);
  }

  /// Encodes other than ASCII characters in UTF-8, as clients do.
  private static Optional<Name> parsed(String text, Name origin) {
    String bytes =
        new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1)
            .replace("\\", "\\\\");
    try {
      return Optional.of(Name.fromString(bytes, origin));
    } catch (TextParseException _) {
      return Optional.empty();
    }
  }

  long nodeTtl() {
    return config.nodeTtl().toSeconds();
  }

  /// The TTL of answers about a service: the one configured for its name, else for the longest
  /// prefix of it.
  long serviceTtl(String service) {
    String name = FoldedName.fold(service);
    Map<String, Duration> ttls = config.serviceTtls();
    Duration exact = ttls.get(name);
    for (int end = name.length(); exact == null && end >= 0; end--) {
      exact = ttls.get(name.substring(0, end) + "*");
    }
    return exact == null ? 0 : exact.toSeconds();
  }

  /// @param serial must change whenever the zone does
  public SOARecord soa(long serial) {
    DnsConfig.Soa soa = config.soa();
    return new SOARecord(
        domain,
        DClass.IN,
        soa.minTtl(),
        under("ns"),
        under("hostmaster"),
        serial,
        soa.refresh(),
        soa.retry(),
        soa.expire(),
        soa.minTtl());
  }

  NSRecord ns(Name server) {
    return new NSRecord(domain, DClass.IN, nodeTtl(), server);
  }

  private Name under(String label) {
    return parsed(label, domain).orElse(domain);
  }
}
