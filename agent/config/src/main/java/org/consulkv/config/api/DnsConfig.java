package org.consulkv.config.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.GoDuration;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;
import org.consulkv.net.Ascii;
import org.consulkv.net.HostPort;

/// `dns_config` and the top-level keys that belong to it.
///
/// @param altDomain a second domain that is answered like `domain`, with its final dot
/// @param recursors DNS servers for names in other domains, in order of preference; such questions
///   are refused if there are none
/// @param randomRecursor whether recursors are asked in random order
/// @param recursorTimeout how long to wait for each recursor
/// @param allowStale whether any server answers from its own state, without contacting the leader
/// @param maxStale how long ago a server may have had contact with the leader to do so
/// @param serviceTtls TTLs by service name, by prefix (`web*`), or for all services (`*`)
/// @param onlyPassing whether instances in state `warning` are left out, like critical ones
/// @param udpAnswerLimit most records in an answer to clients that accept only 512 bytes
/// @param addressLimit most addresses in an answer, also over TCP; 0 for no limit
/// @param truncationFlag whether answers with records left out have the TC flag
/// @param compression whether names are compressed
/// @param nodeMetaTxt whether answers include TXT records with the metadata of nodes
/// @param useCache whether a client agent caches answers about services
/// @param cacheMaxAge how old a cached answer may be; zero for no limit
/// @param translatesFor the agent's own datacenter if `translate_wan_addrs` is set: nodes of other
///   datacenters are then returned with their WAN addresses; otherwise empty
public record DnsConfig(
    Optional<String> altDomain,
    List<String> recursors,
    boolean randomRecursor,
    Duration recursorTimeout,
    boolean allowStale,
    Duration maxStale,
    Duration nodeTtl,
    Map<String, Duration> serviceTtls,
    boolean onlyPassing,
    int udpAnswerLimit,
    int addressLimit,
    boolean truncationFlag,
    boolean compression,
    boolean nodeMetaTxt,
    Soa soa,
    boolean useCache,
    Duration cacheMaxAge,
    String translatesFor) {

  /// `dns_config.soa`: the fields of the SOA record, in seconds.
  ///
  /// @param minTtl how long resolvers may cache that a name does not exist
  public record Soa(int refresh, int retry, int expire, int minTtl) {}

  private static final int PORT = 53;

  public static final DnsConfig DEFAULT =
      of(ConfigValues.defaults(), new Host("", false, List::of), "");

  public DnsConfig {
    recursors = List.copyOf(recursors);
    serviceTtls = HashTables.copyOf(serviceTtls);
  }

  /// @param host evaluates templates in the addresses of recursors
  public static DnsConfig of(ConfigValues values, Host host, String datacenter) {
    boolean useCache = values.flag("dns_config.use_cache");
    var config =
        new DnsConfig(
            altDomain(values, datacenter),
            recursors(values, host),
            randomRecursor(values),
            values.nonZeroDuration("dns_config.recursor_timeout"),
            useCache || values.flag("dns_config.allow_stale"),
            values.duration("dns_config.max_stale"),
            values.duration("dns_config.node_ttl"),
            serviceTtls(values),
            values.flag("dns_config.only_passing"),
            notNegative(values, "dns_config.udp_answer_limit"),
            notNegative(values, "dns_config.a_record_limit"),
            values.flag("dns_config.enable_truncate"),
            !values.flag("dns_config.disable_compression"),
            values.flag("dns_config.enable_additional_node_meta_txt"),
            soa(values),
            useCache,
            values.duration("dns_config.cache_max_age"),
            values.flag("translate_wan_addrs") ? datacenter : "");
    ConfigValidation.requirePositive("dns_config.recursor_timeout", config.recursorTimeout);
    ConfigValidation.requireNotNegative("dns_config.node_ttl", config.nodeTtl);
    ConfigValidation.requireNotNegative("dns_config.cache_max_age", config.cacheMaxAge);
    return config;
  }

  private static Soa soa(ConfigValues values) {
    return new Soa(
        notNegative(values, "dns_config.soa.refresh"),
        notNegative(values, "dns_config.soa.retry"),
        notNegative(values, "dns_config.soa.expire"),
        notNegative(values, "dns_config.soa.min_ttl"));
  }

  /// The label before the domain selects the kind of lookup, so the domain itself must not start
  /// with one of these labels.
  private static Optional<String> altDomain(ConfigValues values, String datacenter) {
    Optional<String> domain =
        values.optionalText("alt_domain").map(text -> text.endsWith(".") ? text : text + ".");
    List<String> taken = List.of("service", "connect", "node", "query", "addr", datacenter);
    if (domain.isPresent() && taken.contains(Ascii.lower(domain.get().split("\\.", -1)[0]))) {
      throw new ConfigException(
          "alt_domain cannot start with {service,connect,node,query,addr," + datacenter + "}");
    }
    return domain;
  }

  private static boolean randomRecursor(ConfigValues values) {
    String strategy = values.nonEmptyText("dns_config.recursor_strategy");
    return switch (strategy) {
      case "sequential" -> false;
      case "random" -> true;
      default ->
          throw new ConfigException(
              "dns_config.recursor_strategy: invalid strategy: \""
                  + strategy
                  + "\". Must be sequential or random");
    };
  }

  private static List<String> recursors(ConfigValues values, Host host) {
    List<String> all = new ArrayList<>();
    for (String recursor : values.texts("recursors")) {
      if (!recursor.isEmpty()) { // Consul starts with one that is empty or null
        host.evaluateRequired("recursors", recursor).forEach(one -> all.add(withPort(one)));
      }
    }
    return all;
  }

  /// Adds the default port: `10.0.0.2:53`, `[fd00::2]:53`.
  private static String withPort(String recursor) {
    String problem =
        "recursors: invalid address: \""
            + recursor
            + "\"; expected an IP address or a host name, with or without a port";
    try {
      HostPort address = HostPort.parse(recursor, PORT);
      String host = address.host();
      if (IpAddresses.parse(host.replaceFirst("%[\\w.-]+$", "")).isEmpty()
          && !host.matches("(?=.*[A-Za-z])[\\w.-]+")) {
        throw new ConfigException(problem);
      }
      return address.toString();
    } catch (IllegalArgumentException _) {
      throw new ConfigException(problem);
    }
  }

  private static Map<String, Duration> serviceTtls(ConfigValues values) {
    Map<String, Duration> ttls = new HashMap<>();
    values
        .map("dns_config.service_ttl")
        .forEach((service, ttl) -> {
          try {
            ttls.put(FoldedName.fold(service), GoDuration.parse(ttl));
          } catch (IllegalArgumentException e) {
            throw new ConfigException(
                String.format(
                    Locale.ROOT,
                    "dns_config.service_ttl[\"%s\"]: invalid duration: \"%s\": expected %s",
                    service,
                    ttl,
                    GoDuration.SYNTAX));
          }
        });
    return ttls;
  }

  private static int notNegative(ConfigValues values, String key) {
    int value = values.integer(key);
    ConfigValidation.requireNotNegative(key, value);
    return value;
  }

  /// Whether stale answers are allowed, and `max_stale` does not restrict them.
  public boolean allowsAnyAge() {
    return allowStale && maxStale.compareTo(DEFAULT.maxStale) >= 0;
  }
}
