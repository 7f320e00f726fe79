package org.consulkv.config.cluster;

import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.net.SourceAddress;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.config.address.ListenAddress;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Host;
import org.consulkv.net.AddressFormat;

/// The addresses that the agent binds, advertises and serves clients on.
///
/// @param bind the address for traffic between agents; may be `0.0.0.0` or `::`
/// @param advertise the address at which other agents reach `bind`
/// @param client the evaluated `client_addr`, in order; never empty
/// @param http where HTTP is served; empty if it is disabled
/// @param https where HTTPS is served; empty if it is disabled
/// @param unixSockets owner and mode of the unix sockets that the agent creates
public record AddressConfig(
    String bind,
    String advertise,
    String advertiseWan,
    String serfLan,
    String serfWan,
    List<String> client,
    List<ListenAddress> http,
    List<ListenAddress> https,
    List<ListenAddress> dns,
    UnixSocketConfig unixSockets) {

  public AddressConfig {
    client = List.copyOf(client);
    http = List.copyOf(http);
    https = List.copyOf(https);
    dns = List.copyOf(dns);
  }

  /// Whether the agent listens only on loopback addresses and Unix sockets.
  public boolean isLocalOnly() {
    Stream<String> listeners =
        Stream.of(http, https, dns)
            .flatMap(List::stream)
            .flatMap(
                it -> it instanceof ListenAddress.Tcp tcp ? Stream.of(tcp.host()) : Stream.empty());
    return Stream.concat(Stream.of(bind, serfLan, serfWan), listeners)
        .allMatch(
            host -> IpAddresses.parse(host).filter(InetAddress::isLoopbackAddress).isPresent());
  }

  /// The address from which this agent calls the server port of others.
  public SourceAddress source() {
    return SourceAddress.of(bind);
  }

  public static AddressConfig of(ConfigValues values, Host host, PortConfig ports) {
    return new Reader(values, host).read(ports);
  }

  /// `unix_sockets`: owner and mode of the sockets that the agent creates.
  ///
  /// @param user a name or number; empty to leave the owner unchanged
  /// @param group a name or number; empty to leave the group unchanged
  /// @param mode an octal number as text; empty to leave the mode unchanged
  public record UnixSocketConfig(String user, String group, String mode) {
    public static final UnixSocketConfig DEFAULT = of(ConfigValues.defaults());

    public static UnixSocketConfig of(ConfigValues values) {
      String mode = values.text("unix_sockets.mode");
      if (!mode.matches("[0-7]{0,4}")) {
        throw new ConfigException("unix_sockets.mode is not an octal file mode: " + mode);
      }
      return new UnixSocketConfig(
          values.text("unix_sockets.user"), values.text("unix_sockets.group"), mode);
    }
  }

  /// Evaluates templates, validates addresses, and derives those that are not set.
  private record Reader(ConfigValues values, Host host) {
    AddressConfig read(PortConfig ports) {
      String bind = single("bind_addr").orElseGet(() -> values.nonEmptyText("bind_addr"));
      String advertise = advertise(bind);
      String advertiseWan = advertised("advertise_addr_wan", "Advertise WAN").orElse(advertise);
      List<String> client = list("client_addr", List.of(values.nonEmptyText("client_addr")));
      return new AddressConfig(
          bind,
          advertise,
          advertiseWan,
          single("serf_lan").orElse(bind),
          single("serf_wan").orElse(bind),
          client,
          listeners("addresses.http", ports.http(), client),
          listeners("addresses.https", ports.https(), client),
          dns(ports.dns(), client),
          UnixSocketConfig.of(values));
    }

    /// The address in a key, or else in its variant for IPv4 or IPv6.
    private Optional<String> advertised(String key, String title) {
      Optional<String> set =
          single(key).or(() -> ofFamily(key, "ipv4")).or(() -> ofFamily(key, "ipv6"));
      if (set.isPresent() && IpAddresses.isAny(set.get())) {
        throw new ConfigException(title + " address cannot be 0.0.0.0, :: or [::]");
      }
      return set;
    }

    private Optional<String> ofFamily(String key, String family) {
      String path = key + "_" + family;
      Optional<String> set = single(path);
      if (set.isPresent() && set.get().contains(":") != family.equals("ipv6")) {
        throw ConfigException.about(path, path + " must be an " + family + " address");
      }
      return set;
    }

    private String advertise(String bind) {
      Optional<String> set = advertised("advertise_addr", "Advertise");
      if (set.isPresent()) {
        return set.get();
      }
      if (!IpAddresses.isAny(bind) || !host.starting()) {
        return bind;
      }
      boolean ipv4 = bind.equals("0.0.0.0");
      List<String> found =
          host.evaluateList("bind_addr", ipv4 ? "{{ GetPrivateIPs }}" : "{{ GetPublicIPs }}");
      List<String> candidates =
          found.stream().filter(address -> ipv4 == address.indexOf(':') < 0).toList();
      String kind = ipv4 ? "private IPv4" : "public IPv6";
      if (candidates.isEmpty()) {
        throw new ConfigException(
            "No " + kind + " address found; select an address with -bind or -advertise");
      }
      if (candidates.size() > 1) {
        throw new ConfigException(
            String.format(
                Locale.ROOT,
                "Multiple %s addresses found. Please configure one with 'bind' and/or 'advertise'.",
                kind));
      }
      return candidates.getFirst();
    }

    private List<ListenAddress> listeners(String path, int port, List<String> client) {
      List<String> addresses = list(path, client);
      if (port <= 0) {
        return List.of();
      }
      List<ListenAddress> all = new ArrayList<>();
      for (String address : addresses) {
        all.add(
            address.startsWith("unix://")
                ? new ListenAddress.Unix(Path.of(address.substring("unix://".length())))
                : new ListenAddress.Tcp(address, port));
      }
      return Collections.unmodifiableList(all);
    }

    private List<ListenAddress> dns(int port, List<String> client) {
      List<ListenAddress> all = listeners("addresses.dns", port, client);
      for (ListenAddress address : all) {
        if (!(address instanceof ListenAddress.Tcp)) {
          throw new ConfigException("DNS address cannot be a unix socket");
        }
      }
      return all;
    }

    private Optional<String> single(String path) {
      List<String> all = list(path, List.of());
      if (all.size() > 1) {
        throw ConfigException.about(
            path, path + ": multiple addresses found: " + String.join(" ", all));
      }
      if (!all.isEmpty() && all.getFirst().startsWith("unix://")) {
        throw ConfigException.about(path, path + ": cannot use a unix socket: " + all.getFirst());
      }
      return all.stream().findFirst();
    }

    private List<String> list(String path, List<String> defaultValue) {
      Optional<String> text = values.optionalText(path);
      if (text.isEmpty()) {
        return defaultValue;
      }
      return host.evaluateRequired(path, text.get()).stream()
          .map(address -> address.startsWith("unix://") ? address : ip(path, address))
          .toList();
    }

    /// Normalizes an address, so that equal addresses have equal text.
    private static String ip(String path, String text) {
      boolean bracketed = text.startsWith("[") && text.endsWith("]") && text.contains(":");
      return IpAddresses.parse(bracketed ? text.substring(1, text.length() - 1) : text)
          .map(AddressFormat::ip)
          .orElseThrow(() ->
              ConfigException.about(
                      path,
                      path
                          + ": invalid ip address: "
                          + text
                          + "; expected an IPv4 or IPv6 address, not a host name")
                  .withHint(
                      "Give only an IP address. Ports have options of their own, such as"
                          + " -http-port."));
    }
  }
}
