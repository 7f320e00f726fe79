package org.consulkv.net;

import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.StandardConstants;
import org.consulkv.net.CertificateRefusal.Reason;

/// Host names in TLS, by Go's rules. A name may contain underscores and end with a dot, a wildcard
/// stands for the whole first label, and the common name of a certificate never counts.
public final class HostNames {
  public static final int DNS_NAME = 2;
  private static final int IP_ADDRESS = 7;

  private HostNames() {}

  /// Whether a certificate is valid for a host name or IP address.
  public static boolean matches(X509Certificate certificate, String host)
      throws CertificateParsingException {
    Optional<InetAddress> address = address(host);
    return address.isPresent()
        ? names(certificate, IP_ADDRESS).stream().map(HostNames::address).anyMatch(address::equals)
        : names(certificate, DNS_NAME).stream().anyMatch(name -> covers(name, host));
  }

  /// @throws CertificateException with Go's message, if the certificate is not valid for the host
  public static void verify(X509Certificate certificate, String host) throws CertificateException {
    if (matches(certificate, host)) {
      return;
    }
    boolean isAddress = address(host).isPresent();
    List<String> names = names(certificate, isAddress ? IP_ADDRESS : DNS_NAME);
    if (!names.isEmpty()) {
      throw new CertificateRefusal(
          Reason.WRONG_NAME,
          "certificate is valid for " + String.join(", ", names) + ", not " + host);
    }
    throw new CertificateRefusal(
        Reason.WRONG_NAME,
        isAddress
            ? "cannot validate certificate for " + host + " because it doesn't contain any IP SANs"
            : "certificate is not valid for any names, but wanted to match "
                + host
                + "; it needs a subject alternative name, the common name does not count");
  }

  /// The server name indication for a host (RFC 6066, section 3); empty for an IP address. The JDK
  /// would omit names that have an underscore or no dot.
  public static List<SNIServerName> indication(String host) {
    String name = withoutFinalDot(host);
    if (name.isEmpty() || address(host).isPresent()) {
      return List.of();
    }
    byte[] encoded = name.getBytes(StandardCharsets.UTF_8);
    return List.of(new SNIServerName(StandardConstants.SNI_HOST_NAME, encoded) {});
  }

  /// Parses an IP address, which may have brackets and a zone; empty for a name.
  public static Optional<InetAddress> address(String host) {
    String bare = host.replaceAll("^\\[|]$", "").replaceFirst("%.*", "");
    if (!bare.contains(":") && !bare.matches("\\d+(\\.\\d+){3}")) {
      return Optional.empty(); // the JDK would take "1" for an address
    }
    try {
      return Optional.of(InetAddress.ofLiteral(bare));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static boolean covers(String pattern, String host) {
    String name = withoutFinalDot(host);
    if (!pattern.startsWith("*.")) {
      return !name.isEmpty() && Ascii.same(pattern, name);
    }
    int dot = name.indexOf('.');
    return dot > 0
        && name.substring(0, dot).matches("\\w[\\w-]*")
        && Ascii.same(pattern.substring(1), name.substring(dot));
  }

  private static String withoutFinalDot(String host) {
    return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
  }

  /// Whether a certificate has a subject alternative name of a type.
  public static boolean hasName(X509Certificate certificate, int type)
      throws CertificateParsingException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    return all != null && all.stream().anyMatch(name -> name.getFirst().equals(type));
  }

  private static List<String> names(X509Certificate certificate, int type)
      throws CertificateParsingException {
    Collection<List<?>> all = certificate.getSubjectAlternativeNames();
    List<String> names = new ArrayList<>();
    for (List<?> name : all == null ? List.<List<?>>of() : all) {
      if (name.getFirst().equals(type) && name.get(1) instanceof String text) {
        names.add(text);
      }
    }
    return names;
  }
}
