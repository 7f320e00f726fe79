package org.consulkv.server.connect;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.regex.Pattern;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;

/// The URIs that name services and authorities in certificates.
public final class SpiffeIds {
  private static final int MAX_NAME = 255;
  private static final Pattern ISSUED =
      Pattern.compile("spiffe://[^/]+\\.consul(/ns/[^/]+/dc/[^/]+/svc/[^/]+)?");

  private SpiffeIds() {}

  static String ofAuthority(String trustDomain) {
    return "spiffe://" + trustDomain;
  }

  static String ofService(String trustDomain, String datacenter, String service) {
    requireServiceName(service);
    return ofAuthority(trustDomain)
        + "/ns/default/dc/"
        + datacenter
        + "/svc/"
        + URLEncoder.encode(service, UTF_8).replace("+", "%20");
  }

  /// Whether a URI names a service or an authority for services, in any cluster.
  public static boolean isServiceOrAuthority(String uri) {
    return ISSUED.matcher(uri).matches();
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
