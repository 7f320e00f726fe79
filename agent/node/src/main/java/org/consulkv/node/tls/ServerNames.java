package org.consulkv.node.tls;

import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consulkv.base.text.Ascii;
import org.consulkv.config.NodeConfig;
import org.consulkv.rpc.RpcTls;

/// The names that identify servers in certificates: `server.DATACENTER.DOMAIN`.
public final class ServerNames {
  private static final int DNS_NAME = 2;

  private ServerNames() {}

  /// The name of the servers in a node's datacenter.
  public static RpcTls.ServerName of(NodeConfig node) {
    String domain = node.domain();
    return new RpcTls.ServerName(node.datacenter(), domain.substring(0, domain.length() - 1));
  }

  /// Whether a certificate is valid for the name. As in outgoing connections, the common name
  /// counts only if there are no DNS names (RFC 2818, section 3.1).
  static boolean isIn(X509Certificate certificate, RpcTls.ServerName server)
      throws CertificateParsingException {
    Collection<List<?>> alternatives =
        Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
    List<String> names =
        alternatives.stream()
            .filter(name -> name.getFirst().equals(DNS_NAME))
            .map(name -> (String) name.get(1))
            .toList();
    if (names.isEmpty()) {
      return Stream.of(certificate.getSubjectX500Principal().getName().split("(?<!\\\\),", -1))
          .anyMatch(it -> Ascii.same("CN=" + server, it));
    }
    String wildcard = "*." + server.datacenter() + "." + server.domain();
    return names.stream()
        .anyMatch(name -> Ascii.same(name, server.toString()) || Ascii.same(name, wildcard));
  }

  /// Whether a DNS name would match a server of any datacenter.
  static boolean isReserved(String name, String domain) {
    return name.matches("(?i)((.*\\.)?server|\\*)\\.[^.]+\\." + Pattern.quote(domain));
  }
}
