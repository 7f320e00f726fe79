package org.consulkv.config;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.consulkv.base.text.AddressFormat;
import org.consulkv.config.AddressConfig.UnixSocketConfig;
import org.consulkv.config.address.AddressException;
import org.consulkv.config.address.AddressTemplate;
import org.consulkv.config.address.IpAddresses;
import org.consulkv.config.address.NetworkInterfaces;

/// Builds [AddressConfig]: evaluates templates, validates addresses, and derives those that are not
/// set.
final class AddressConfigBuilder {
  private static final String ANY = "0.0.0.0";
  private static final String LOOPBACK = "127.0.0.1";

  private final ConfigValues values;
  private final boolean dev;
  private final boolean starting;
  private final AddressTemplate template;

  /// @param starting whether to look up the machine's address if none is set; `consul validate`
  ///   must not depend on the machine it runs on
  AddressConfigBuilder(
      ConfigValues values, boolean dev, boolean starting, NetworkInterfaces interfaces) {
    this.values = values;
    this.dev = dev;
    this.starting = starting;
    this.template = new AddressTemplate(interfaces);
  }

  AddressConfig build(PortConfig ports) {
    String bind = single("bind_addr").orElse(dev ? LOOPBACK : ANY);
    String advertise = advertise(bind);
    String advertiseWan = advertised("advertise_addr_wan", "Advertise WAN").orElse(advertise);
    List<String> client = list("client_addr", List.of(LOOPBACK));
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
        new UnixSocketConfig(
            values.text("unix_sockets.user", UnixSocketConfig.DEFAULT.user()),
            values.text("unix_sockets.group", UnixSocketConfig.DEFAULT.group()),
            unixMode()));
  }

  private String unixMode() {
    String mode = values.text("unix_sockets.mode", UnixSocketConfig.DEFAULT.mode());
    if (!mode.matches("[0-7]{0,4}")) {
      throw new ConfigException("unix_sockets.mode is not an octal file mode: " + mode);
    }
    return mode;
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
      throw new ConfigException(path + " must be an " + family + " address");
    }
    return set;
  }

  private String advertise(String bind) {
    Optional<String> set = advertised("advertise_addr", "Advertise");
    if (set.isPresent()) {
      return set.get();
    }
    if (!IpAddresses.isAny(bind) || !starting) {
      return bind;
    }
    boolean ipv4 = bind.equals(ANY);
    String found = evaluate("bind_addr", ipv4 ? "{{ GetPrivateIPs }}" : "{{ GetPublicIPs }}");
    List<String> candidates =
        words(found).stream().filter(address -> ipv4 == address.indexOf(':') < 0).toList();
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
    return all;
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
      throw new ConfigException(path + ": multiple addresses found: " + String.join(" ", all));
    }
    if (!all.isEmpty() && all.getFirst().startsWith("unix://")) {
      throw new ConfigException(path + ": cannot use a unix socket: " + all.getFirst());
    }
    return all.stream().findFirst();
  }

  private List<String> list(String path, List<String> defaultValue) {
    Optional<String> text = values.text(path);
    if (text.isEmpty()) {
      return defaultValue;
    }
    List<String> all = words(evaluate(path, text.get()));
    if (all.isEmpty()) {
      throw new ConfigException(path + ": no addresses found for \"" + text.get() + "\"");
    }
    return all.stream()
        .map(address -> address.startsWith("unix://") ? address : ip(path, address))
        .toList();
  }

  /// Normalizes an address, so that equal addresses have equal text.
  private static String ip(String path, String text) {
    boolean bracketed = text.startsWith("[") && text.endsWith("]") && text.contains(":");
    return IpAddresses.parse(bracketed ? text.substring(1, text.length() - 1) : text)
        .map(AddressFormat::ip)
        .orElseThrow(() ->
            new ConfigException(
                path
                    + ": invalid ip address: "
                    + text
                    + "; expected an IPv4 or IPv6 address, not a host name"));
  }

  /// Returns the text with its templates evaluated.
  String evaluate(String path, String text) {
    try {
      return template.evaluate(text);
    } catch (AddressException e) {
      throw new ConfigException(path + ": " + e.getMessage());
    }
  }

  static List<String> words(String text) {
    return text.isBlank() ? List.of() : List.of(text.strip().split("\\s+", -1));
  }
}
