package org.consulkv.dns.lookup;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.consulkv.config.api.DnsConfig;

/// The settings that decide which records a name has; [DnsConfig] describes most of them. An agent
/// sends them with each lookup, so that its own apply and not those of the server.
///
/// @param allowsAnyAge whether stale answers are allowed, and `max_stale` does not restrict them
public record ZoneSettings(
    String domain,
    Optional<String> altDomain,
    Duration nodeTtl,
    Map<String, Duration> serviceTtls,
    boolean onlyPassing,
    int addressLimit,
    boolean nodeMetaTxt,
    DnsConfig.Soa soa,
    String translatesFor,
    boolean allowsAnyAge) {
  public ZoneSettings {
    if (nodeTtl.isNegative()) {
      throw new IllegalArgumentException("the TTL of nodes is negative");
    }
  }

  static ZoneSettings of(String domain, DnsConfig dns) {
    return new ZoneSettings(
        domain,
        dns.altDomain(),
        dns.nodeTtl(),
        dns.serviceTtls(),
        dns.onlyPassing(),
        dns.addressLimit(),
        dns.nodeMetaTxt(),
        dns.soa(),
        dns.translatesFor(),
        dns.allowsAnyAge());
  }

  /// Requires an `altDomain`.
  ZoneSettings withDomainsSwapped() {
    return new ZoneSettings(
        altDomain.orElseThrow(),
        Optional.of(domain),
        nodeTtl,
        serviceTtls,
        onlyPassing,
        addressLimit,
        nodeMetaTxt,
        soa,
        translatesFor,
        allowsAnyAge);
  }
}
