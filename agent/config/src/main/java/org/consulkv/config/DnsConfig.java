package org.consulkv.config;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
  public record Soa(int refresh, int retry, int expire, int minTtl) {
    public static final Soa DEFAULT = new Soa(3600, 600, 86_400, 0);
  }

  public static final DnsConfig DEFAULT =
      new DnsConfig(
          Optional.empty(),
          List.of(),
          false,
          Duration.ofSeconds(2),
          true,
          Duration.ofDays(3650),
          Duration.ZERO,
          Map.of(),
          false,
          3,
          0,
          false,
          true,
          true,
          Soa.DEFAULT,
          false,
          Duration.ZERO,
          "");

  public DnsConfig {
    recursors = List.copyOf(recursors);
    serviceTtls = Map.copyOf(serviceTtls);
    ConfigValidation.requirePositive("dns_config.recursor_timeout", recursorTimeout);
    ConfigValidation.requireNotNegative("dns_config.node_ttl", nodeTtl);
    ConfigValidation.requireNotNegative("dns_config.cache_max_age", cacheMaxAge);
  }
}
