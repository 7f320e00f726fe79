package org.consulkv.pki;

import java.time.Duration;
import java.util.List;

/// The contents of a new certificate.
///
/// @param commonName the subject's common name
/// @param dnsNames DNS names that the certificate is valid for
/// @param addresses IP addresses that the certificate is valid for
/// @param uris URIs that the certificate is valid for
/// @param authority whether the certificate belongs to a certificate authority
/// @param usages object identifiers of the extended key usages
/// @param permittedNames name constraints of an authority: the DNS domains that it may issue
///   certificates for; empty for all
/// @param life validity, starting now
public record CertificateRequest(
    String commonName,
    List<String> dnsNames,
    List<String> addresses,
    List<String> uris,
    boolean authority,
    List<String> usages,
    List<String> permittedNames,
    Duration life) {
  public static final String SERVER_AUTH = "1.3.6.1.5.5.7.3.1";
  public static final String CLIENT_AUTH = "1.3.6.1.5.5.7.3.2";

  public CertificateRequest {
    dnsNames = List.copyOf(dnsNames);
    addresses = List.copyOf(addresses);
    uris = List.copyOf(uris);
    usages = List.copyOf(usages);
    permittedNames = List.copyOf(permittedNames);
  }

  /// For a certificate authority without name constraints.
  public static CertificateRequest ofAuthority(String commonName, Duration life) {
    return new CertificateRequest(
        commonName, List.of(), List.of(), List.of(), true, List.of(), List.of(), life);
  }

  /// For an agent, which both accepts and opens connections.
  public static CertificateRequest ofAgent(
      String commonName, List<String> dnsNames, List<String> addresses, Duration life) {
    return new CertificateRequest(
        commonName,
        dnsNames,
        addresses,
        List.of(),
        false,
        List.of(SERVER_AUTH, CLIENT_AUTH),
        List.of(),
        life);
  }
}
