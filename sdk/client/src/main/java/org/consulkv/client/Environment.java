package org.consulkv.client;

import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/// The variables that the command line honours, with the same precedence. An empty one is not set.
/// Errors quote no address, which may contain a password.
record Environment(Map<String, String> variables) {
  ConsulClient.Builder builder() {
    boolean tls = isOn("CONSUL_HTTP_SSL", false);
    List<URI> addresses = new ArrayList<>();
    for (String item : get("CONSUL_HTTP_ADDR").orElse("127.0.0.1:8500").split(",", -1)) {
      String address = withScheme(item.strip());
      addresses.add(
          uri("CONSUL_HTTP_ADDR", tls ? address.replace("http://", "https://") : address));
    }
    Optional<String> login = get("CONSUL_HTTP_AUTH");
    URI first = addresses.get(0);
    if (addresses.size() == 1 && HostNames.hasLogin(first)) {
      login = Optional.of(first.getAuthority().replaceFirst("@[^@]*$", ""));
      addresses.set(0, URI.create(first.toString().replaceFirst("//[^/]*@", "//")));
    }
    ConsulClient.Builder builder = new ConsulClient.Builder(addresses, this);
    login
        .map(text -> text.split(":", 2))
        .ifPresent(parts -> builder.basicAuth(parts[0], parts.length == 2 ? parts[1] : ""));
    get("CONSUL_HTTP_TOKEN").ifPresent(builder::token);
    path("CONSUL_HTTP_TOKEN_FILE").ifPresent(builder::tokenFile);
    get("CONSUL_NAMESPACE").ifPresent(builder::namespace);
    get("CONSUL_PARTITION").ifPresent(builder::partition);
    path("CONSUL_CACERT").or(() -> path("CONSUL_CAPATH")).ifPresent(builder::caCertificates);
    get("CONSUL_TLS_SERVER_NAME").ifPresent(builder::tlsServerName);
    Optional<Path> certificate = path("CONSUL_CLIENT_CERT");
    Optional<Path> key = path("CONSUL_CLIENT_KEY");
    if (certificate.isPresent() != key.isPresent()) {
      throw new IllegalArgumentException("set both CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY");
    }
    certificate.ifPresent(file -> builder.clientCertificate(file, key.orElseThrow()));
    return builder.tlsVerify(isOn("CONSUL_HTTP_SSL_VERIFY", true));
  }

  /// The files and directories of `SSL_CERT_FILE` and `SSL_CERT_DIR`. An empty element would be the
  /// working directory.
  List<Path> systemAuthorities() {
    Stream<String> directories =
        get("SSL_CERT_DIR").stream().flatMap(list -> Stream.of(list.split(File.pathSeparator)));
    return Stream.concat(get("SSL_CERT_FILE").stream(), directories)
        .filter(path -> !path.isEmpty())
        .map(Path::of)
        .toList();
  }

  /// Each of these variables replaces only one of the two places of the system's authorities.
  boolean replacesSystemAuthorities() {
    return get("SSL_CERT_FILE").isPresent() && get("SSL_CERT_DIR").isPresent();
  }

  /// Selects proxies by `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`; empty if no agent needs one.
  Optional<ProxySelector> proxies(List<URI> agents, HostNames hosts) {
    if (agents.stream().map(this::proxy).toList().stream().allMatch(Proxy.NO_PROXY::equals)) {
      return Optional.empty();
    }
    return Optional.of(
        new ProxySelector() {
          @Override
          public List<Proxy> select(URI agent) {
            return List.of(proxy(hosts.origin(agent)));
          }

          @Override
          public void connectFailed(URI agent, SocketAddress proxy, IOException error) {
            // The call fails with this error.
          }
        });
  }

  private Proxy proxy(URI agent) {
    String variable = agent.getScheme().toUpperCase(Locale.ROOT) + "_PROXY";
    Optional<String> url = inAnyCase(variable);
    if (url.isEmpty() || isDirect(agent)) {
      return Proxy.NO_PROXY;
    }
    URI proxy = uri(variable, withScheme(url.get().strip()));
    if (!"http".equals(proxy.getScheme())
        || HostNames.host(proxy).isEmpty()
        || HostNames.hasLogin(proxy)) {
      throw new IllegalArgumentException(
          variable
              + " must have the form http://host:port for the Java client: add the agent to"
              + " NO_PROXY, or pass your own httpClient");
    }
    return new Proxy(
        Proxy.Type.HTTP,
        InetSocketAddress.createUnresolved(HostNames.host(proxy), HostNames.port(proxy)));
  }

  private boolean isDirect(URI agent) {
    String host = HostNames.host(agent).toLowerCase(Locale.ROOT);
    String exceptions = "localhost,127.0.0.0/8,::1," + inAnyCase("NO_PROXY").orElse("");
    return Stream.of(exceptions.toLowerCase(Locale.ROOT).split(",", -1))
        .map(entry ->
            entry.strip().replaceFirst("^(\\[.*]|[^:]*):" + HostNames.port(agent) + "$", "$1"))
        .anyMatch(entry ->
            entry.equals("*")
                || host.equals(entry)
                || host.endsWith(entry.replaceFirst("^(\\*?\\.)?", "."))
                || isInNetwork(host, entry));
  }

  /// @param network an address, or a network in CIDR notation
  static boolean isInNetwork(String host, String network) {
    String[] parts = network.split("/(?=[0-9]{1,3}$)", 2);
    byte[] address = literal(host);
    byte[] base = literal(parts[0]);
    int hostBits = parts.length == 1 ? 0 : base.length * Byte.SIZE - Integer.parseInt(parts[1]);
    return address.length > 0
        && address.length == base.length
        && new BigInteger(1, address).xor(new BigInteger(1, base)).bitLength() <= hostBits;
  }

  /// Returns the bytes of an IP address; none for other text.
  private static byte[] literal(String text) {
    try {
      return text.matches("[0-9]+(\\.[0-9]+){3}|\\[?[0-9a-f]*:[0-9a-f:.]+]?")
          ? InetAddress.getByName(text).getAddress()
          : new byte[0];
    } catch (UnknownHostException _) {
      return new byte[0];
    }
  }

  private static String withScheme(String address) {
    return address.contains("://") ? address : "http://" + address;
  }

  @SuppressWarnings("UnusedException") // the cause quotes the address
  private static URI uri(String variable, String text) {
    try {
      return new URI(text);
    } catch (URISyntaxException e) {
      throw new IllegalArgumentException(variable + " is not a valid address: " + e.getReason());
    }
  }

  private boolean isOn(String variable, boolean byDefault) {
    String value = get(variable).orElse(Boolean.toString(byDefault));
    if (!value.matches("(?i)[01tf]|true|false")) {
      throw new IllegalArgumentException(variable + " must be true or false, not " + value);
    }
    return value.matches("(?i)1|t|true");
  }

  private Optional<Path> path(String variable) {
    return get(variable).map(Path::of);
  }

  private Optional<String> inAnyCase(String variable) {
    return get(variable).or(() -> get(variable.toLowerCase(Locale.ROOT)));
  }

  private Optional<String> get(String variable) {
    return Optional.ofNullable(variables.get(variable)).filter(value -> !value.isEmpty());
  }
}
