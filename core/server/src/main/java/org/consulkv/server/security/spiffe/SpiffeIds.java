package org.consulkv.server.security.spiffe;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLEncoder;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;

/// The URIs that name services, agents and authorities in certificates.
public final class SpiffeIds {
  private static final int MAX_NAME = 255;
  private static final int URI_NAME = 6;
  private static final Pattern ISSUED =
      Pattern.compile("spiffe://[^/]+\\.consul(/ns/[^/]+/dc/[^/]+/svc/[^/]+)?");

  /// Consul has issued some certificates of agents with a placeholder as their trust domain.
  public static final Pattern AGENT =
      Pattern.compile("spiffe://(?<host>[^/]+)/agent/client/dc/(?<dc>[^/]+)/id/(?<name>[^/?#]+)");

  public static final Pattern SERVICE =
      Pattern.compile("spiffe://(?<host>[^/]+)/ns/default/dc/(?<dc>[^/]+)/svc/(?<name>[^/?#]+)");

  private SpiffeIds() {}

  public static String ofAuthority(String trustDomain) {
    return "spiffe://" + trustDomain;
  }

  public static String ofService(String trustDomain, String datacenter, String service) {
    requireServiceName(service);
    return ofAuthority(trustDomain) + "/ns/default/dc/" + datacenter + "/svc/" + segment(service);
  }

  /// @throws ApiException if the name of the node is too long
  public static String ofAgent(String trustDomain, String datacenter, String node) {
    if (node.length() > MAX_NAME) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "Invalid node name: longer than " + MAX_NAME + " characters");
    }
    return ofAuthority(trustDomain) + "/agent/client/dc/" + datacenter + "/id/" + segment(node);
  }

  private static String segment(String name) {
    return URLEncoder.encode(name, UTF_8).replace("+", "%20");
  }

  /// Whether a URI names an authority for services, or a service or agent that such an authority
  /// certifies, in any cluster.
  public static boolean isOfServiceAuthority(String uri) {
    return ISSUED.matcher(uri).matches() || AGENT.matcher(uri).matches();
  }

  /// Whether the only URI of a certificate names a client agent of a datacenter.
  public static boolean namesAgent(X509Certificate certificate, String datacenter)
      throws CertificateParsingException {
    return agentId(certificate).filter(id -> Ascii.same(id.group("dc"), datacenter)).isPresent();
  }

  /// The node of the client agent that the only URI of a certificate names.
  public static Optional<String> agentNode(X509Certificate certificate)
      throws CertificateParsingException {
    return agentId(certificate).map(SpiffeIds::name);
  }

  /// Decodes the name in an id that has matched [#AGENT] or [#SERVICE].
  ///
  /// @throws IllegalArgumentException if it is malformed
  public static String name(Matcher id) {
    return URI.create("/" + id.group("name")).getPath().substring(1);
  }

  private static Optional<Matcher> agentId(X509Certificate certificate)
      throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    List<Matcher> uris =
        Objects.requireNonNullElse(names, List.<List<?>>of()).stream()
            .filter(name -> name.getFirst().equals(URI_NAME))
            .map(name -> AGENT.matcher(String.valueOf(name.get(1))))
            .toList();
    return uris.size() == 1
        ? Optional.of(uris.getFirst()).filter(Matcher::matches)
        : Optional.empty();
  }

  /// @throws ApiException if a peer could mistake the name for that of another service
  public static void requireServiceName(String name) {
    if (name.isEmpty()) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Missing service name");
    }
    if (name.length() > MAX_NAME
        || name.equals(".")
        || name.equals("..")
        || name.chars().anyMatch(c -> c == '/' || c == '*' || Character.isISOControl(c))) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid service name: must be one path segment of at most "
              + MAX_NAME
              + " characters, without '*' and control characters");
    }
  }
}
