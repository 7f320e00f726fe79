package org.consulkv.client;

import java.io.File;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.net.Ascii;
import org.consulkv.net.HostPort;
import org.consulkv.net.HttpProxy;
import org.consulkv.net.ProxySettings;
import org.consulkv.protocol.socket.AgentAddress;
import org.jspecify.annotations.Nullable;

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
    if (addresses.size() == 1 && String.valueOf(first.getRawAuthority()).contains("@")) {
      login = Optional.of(first.getAuthority().replaceFirst("@[^@]*$", ""));
      addresses.set(0, URI.create(first.toString().replaceFirst("//[^/]*@", "//")));
    }
    ConsulClient.Builder builder = new ConsulClient.Builder(addresses, this);
    login
        .map(text -> text.split(":", 2))
        .ifPresent(parts -> builder.basicAuth(parts[0], parts.length == 2 ? parts[1] : ""));
    get("CONSUL_HTTP_TOKEN").ifPresent(builder::token);
    path("CONSUL_HTTP_TOKEN_FILE").ifPresent(builder::tokenFile);
    if (addresses.stream().allMatch(it -> Ascii.same("https", String.valueOf(it.getScheme())))) {
      builder.keepTokenEncrypted();
    }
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

  /// Selects the proxy by `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY`. Where the variable is not
  /// set, the JVM's settings for HTTP proxies apply.
  ///
  /// @return null for a direct connection
  @Nullable HttpProxy proxy(AgentAddress agent) {
    try {
      if (inAnyCase(agent.tls() ? "HTTPS_PROXY" : "HTTP_PROXY").isPresent()) {
        return new ProxySettings(variables).select(agent.tls(), agent.hostPort()).orElse(null);
      }
    } catch (IOException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
    ProxySelector jvm = ProxySelector.getDefault();
    URI url = URI.create(agent.scheme() + "://" + agent.authority());
    List<Proxy> all = jvm == null ? List.of() : jvm.select(url);
    return !all.isEmpty()
            && all.getFirst().type() == Proxy.Type.HTTP
            && all.getFirst().address() instanceof InetSocketAddress at
        ? new HttpProxy(HttpProxy.Protocol.HTTP, new HostPort(at.getHostString(), at.getPort()), "")
        : null;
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
