package org.consulkv.http;

import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AsciiString;
import io.netty.util.NetUtil;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.api.HttpConfig;
import org.consulkv.http.route.ApiConfig;
import org.consulkv.http.route.Headers;
import org.consulkv.net.Ascii;

/// Refuses the requests that a foreign web page makes a browser send: those from another origin,
/// and those to a name that the page's owner has pointed at this agent (DNS rebinding). It relies
/// on headers that scripts cannot set or remove, and does not restrict other clients.
///
/// A list of allowed names for all clients would break programs that reach the loopback address by
/// a name, and a page can set `X-Forwarded-For` itself.
///
/// Threading: immutable, so thread-safe.
final class BrowserGuard {
  private static final AsciiString SITE = AsciiString.cached("sec-fetch-site");
  private static final AsciiString MODE = AsciiString.cached("sec-fetch-mode");
  private static final List<String> FORWARDING_HEADERS =
      List.of("Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Real-IP");
  private static final int HTTP_PORT = 80;

  private final List<String> origins;

  /// Names, and `*` followed by the end of names.
  private final List<String> hosts;

  private final boolean checksAllListeners;

  BrowserGuard(ApiConfig config) {
    HttpConfig http = config.http();
    List<String> allowed = new ArrayList<>(http.allowedOrigins());
    http.responseHeaders()
        .forEach((name, value) -> {
          if (HttpHeaderNames.ACCESS_CONTROL_ALLOW_ORIGIN.contentEqualsIgnoreCase(name)) {
            allowed.add(value.strip());
          }
        });
    origins = allowed.stream().map(BrowserGuard::normalized).toList();
    List<String> names = new ArrayList<>(List.of("localhost", "*.localhost", config.nodeName()));
    config.dnsDomains().forEach(domain -> names.add("*." + domain));
    names.addAll(http.allowedHosts());
    hosts = names.stream().map(BrowserGuard::normalized).toList();
    checksAllListeners = !http.allowedHosts().isEmpty();
  }

  /// Returns why the request is refused; empty if it may proceed.
  Optional<String> refusal(HttpRequest request, Channel channel) {
    if (!isFromBrowser(request.headers())) {
      return Optional.empty();
    }
    Host host = Host.of(request.headers().get(HttpHeaderNames.HOST, ""));
    if (!isKnown(host.name()) && mayBeRebound(request, host, channel)) {
      return Optional.of(
          "Request refused: browsers may not reach this agent by the name in the Host header. To"
              + " permit it, add the name to http_config.allowed_hosts");
    }
    if (isCrossOrigin(request.headers(), host) && !isPermittedAcrossOrigins(request)) {
      return Optional.of(
          "Request refused: it comes from a web page of another origin. To permit it, add the"
              + " origin to http_config.allowed_origins");
    }
    return Optional.empty();
  }

  /// A script can replace `User-Agent` in some browsers, but cannot remove `Accept-Language`. The
  /// `fetch` of Node.js and Deno sends that header, too, but does what no browser does and no
  /// script can cause: it spells `host` in lower case, or sends `Sec-Fetch-Mode` alone.
  /// PowerShell's `User-Agent` begins like that of a browser.
  private static boolean isFromBrowser(HttpHeaders headers) {
    String agent = headers.get(HttpHeaderNames.USER_AGENT, "");
    return headers.contains(HttpHeaderNames.ORIGIN)
        || headers.contains(SITE)
        || (headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE)
            && !headers.contains(MODE)
            && !hasLowerCaseHost(headers))
        || (agent.startsWith("Mozilla/") && !agent.contains("PowerShell/"));
  }

  private static boolean hasLowerCaseHost(HttpHeaders headers) {
    return headers.entries().stream().anyMatch(header -> header.getKey().equals("host"));
  }

  /// @param port empty if the header has none
  private record Host(String name, String port) {
    static Host of(String text) {
      int colon = text.lastIndexOf(':');
      return colon > text.lastIndexOf(']')
          ? new Host(normalized(text.substring(0, colon)), text.substring(colon + 1))
          : new Host(normalized(text), "");
    }
  }

  private static String normalized(String name) {
    return Ascii.lower(name.endsWith(".") ? name.substring(0, name.length() - 1) : name);
  }

  private boolean isKnown(String name) {
    return NetUtil.isValidIpV4Address(name)
        || NetUtil.isValidIpV6Address(name)
        || hosts.stream()
            .anyMatch(host ->
                host.startsWith("*") ? name.endsWith(host.substring(1)) : name.equals(host));
  }

  /// With HTTPS, the browser verifies the name. The names of other addresses than the loopback
  /// address are only known if they are configured.
  private boolean mayBeRebound(HttpRequest request, Host host, Channel channel) {
    return channel.localAddress() instanceof InetSocketAddress local
        && (checksAllListeners || local.getAddress().isLoopbackAddress())
        && channel.pipeline().get(SslHandler.class) == null
        && !hasPassedProxy(request, host, local.getPort());
  }

  /// The page of a rebound name can add forwarding headers, so they prove nothing alone. It cannot
  /// change that its browser sends HTTP/1.1 without `Via`, with `Connection: keep-alive`, and with
  /// the port to which it connects in `Host`.
  private static boolean hasPassedProxy(HttpRequest request, Host host, int localPort) {
    HttpHeaders headers = request.headers();
    if (hasProxyProtocol(request)) {
      return true;
    }
    boolean forwarded = hasForwardingHeader(headers);
    boolean samePort =
        host.port().isEmpty()
            ? localPort == HTTP_PORT
            : host.port().equals(String.valueOf(localPort));
    if (headers.containsValue(HttpHeaderNames.CONNECTION, "keep-alive", true)) {
      return forwarded && host.port().isEmpty() && !samePort;
    }
    // Browsers send both headers, and proxies remove only `Connection`.
    boolean stripped = headers.containsValue(HttpHeaderNames.ACCEPT_ENCODING, "gzip", true);
    return samePort ? forwarded && stripped : forwarded || stripped;
  }

  private static boolean hasProxyProtocol(HttpRequest request) {
    return request.protocolVersion().minorVersion() == 0
        || request.headers().contains(HttpHeaderNames.VIA);
  }

  private static boolean hasForwardingHeader(HttpHeaders headers) {
    return FORWARDING_HEADERS.stream().anyMatch(headers::contains);
  }

  /// Browsers send `Sec-Fetch-Site` only with HTTPS and to the loopback address.
  private static boolean isCrossOrigin(HttpHeaders headers, Host host) {
    String site = headers.get(SITE);
    if (site != null) {
      return !site.equals("same-origin") && !site.equals("none");
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    // A page of another origin can set a header only if a CORS preflight permits it.
    if (origin == null || headers.contains("X-Requested-With") || headers.contains(Headers.TOKEN)) {
      return false;
    }
    Host page = Host.of(origin.substring(origin.lastIndexOf('/') + 1));
    String forwarded = headers.get("X-Forwarded-Host");
    Host target = forwarded == null ? host : Host.of(forwarded);
    // Some proxies remove the port.
    return !page.name().equals(target.name())
        || !(target.port().isEmpty() || page.port().equals(target.port()));
  }

  private boolean isPermittedAcrossOrigins(HttpRequest request) {
    HttpHeaders headers = request.headers();
    HttpMethod method = request.method();
    if (origins.contains("*")
        || origins.contains(normalized(headers.get(HttpHeaderNames.ORIGIN, "")))
        || method.equals(HttpMethod.OPTIONS)) {
      return true;
    }
    String mode = headers.get(MODE, "");
    boolean proxied = hasProxyProtocol(request) || hasForwardingHeader(headers);
    if (method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD)) {
      // A link, or a read of which the proxy's CORS headers decide whether the page sees it.
      return mode.equals("navigate") || (proxied && !mode.equals("no-cors"));
    }
    // Other methods than POST need a preflight, so the origin only seems to differ, because the
    // proxy has replaced the host.
    return proxied && !method.equals(HttpMethod.POST) && !headers.contains(SITE);
  }
}
