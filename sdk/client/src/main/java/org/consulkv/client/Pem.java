package org.consulkv.client;

import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.net.PrivateKeys;

/// Reads certificates and keys.
final class Pem {
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (EC |RSA )?PRIVATE KEY-----([^-]+)-----END");
  private static final Pattern CERTIFICATE =
      Pattern.compile("-----BEGIN CERTIFICATE-----([^-]+)-----END");

  private Pem() {}

  /// Returns at least one certificate.
  static List<X509Certificate> certificates(String pem) throws CertificateException {
    List<X509Certificate> found = anyCertificates(pem);
    if (found.isEmpty()) {
      throw new CertificateException("no certificate");
    }
    return found;
  }

  /// Skips keys and other text.
  static List<X509Certificate> anyCertificates(String pem) throws CertificateException {
    List<X509Certificate> found = new ArrayList<>();
    for (Matcher block = CERTIFICATE.matcher(pem); block.find(); ) {
      var der = new ByteArrayInputStream(Base64.getMimeDecoder().decode(block.group(1)));
      found.add((X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(der));
    }
    return List.copyOf(found);
  }

  static PrivateKey key(String pem, X509Certificate certificate) throws GeneralSecurityException {
    Matcher block = KEY.matcher(pem);
    if (!block.find()) {
      throw new GeneralSecurityException("no private key");
    }
    return PrivateKeys.decode(Base64.getMimeDecoder().decode(block.group(2)), certificate);
  }
}
