package org.consulkv.pki;

import java.io.IOException;
import java.io.StringReader;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.SignatureException;
import java.util.ArrayList;
import java.util.List;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequest;

/// A request for a certificate in the form of PKCS #10. Only its key and its alternative names are
/// read: its subject and its other extensions never reach a certificate.
///
/// Threading: immutable after [#parse].
///
/// @see "RFC 2986"
public final class SigningRequest {
  public static final int MAX_CHARACTERS = 16 << 10;

  private static final int MIN_RSA_BITS = 2048;
  private static final int MAX_RSA_BITS = 4096;

  private final PKCS10CertificationRequest request;
  private final List<String> uris = new ArrayList<>();
  private final List<String> dnsNames = new ArrayList<>();
  private final List<String> addresses = new ArrayList<>();

  private SigningRequest(PKCS10CertificationRequest request) throws IOException {
    this.request = request;
    GeneralNames names =
        GeneralNames.fromExtensions(
            request.getRequestedExtensions(), Extension.subjectAlternativeName);
    for (GeneralName name : names == null ? new GeneralName[0] : names.getNames()) {
      switch (name.getTagNo()) {
        case GeneralName.uniformResourceIdentifier -> uris.add(text(name));
        case GeneralName.dNSName -> dnsNames.add(text(name));
        case GeneralName.iPAddress ->
            addresses.add(
                InetAddress.getByAddress(ASN1OctetString.getInstance(name.getName()).getOctets())
                    .getHostAddress());
        default -> {} // Certificates have no names of other kinds.
      }
    }
  }

  private static String text(GeneralName name) {
    return ((ASN1String) name.getName()).getString();
  }

  /// Parses a request in PEM, without verifying it.
  ///
  /// @throws GeneralSecurityException if it is malformed or too long
  public static SigningRequest parse(String pem) throws GeneralSecurityException {
    if (pem.length() > MAX_CHARACTERS) {
      throw new GeneralSecurityException("longer than " + MAX_CHARACTERS + " characters");
    }
    try (PEMParser parser = new PEMParser(new StringReader(pem))) {
      if (parser.readObject() instanceof PKCS10CertificationRequest request) {
        return new SigningRequest(request);
      }
    } catch (IOException | RuntimeException e) {
      // The library throws both for malformed input.
      throw new GeneralSecurityException("malformed PKCS #10", e);
    }
    throw new GeneralSecurityException("no certificate request in PEM");
  }

  public List<String> uris() {
    return List.copyOf(uris);
  }

  /// As requested; they may have any syntax.
  public List<String> dnsNames() {
    return List.copyOf(dnsNames);
  }

  public List<String> addresses() {
    return List.copyOf(addresses);
  }

  /// Returns the key, after verifying that it has signed the request.
  ///
  /// @throws GeneralSecurityException if it has not, or if the key is weak or unsupported
  public PublicKey verifiedKey() throws GeneralSecurityException {
    PublicKey key;
    try {
      key = new JcaPKCS10CertificationRequest(request).getPublicKey();
    } catch (RuntimeException e) {
      // The JDK throws it for some keys, such as an empty one of Ed25519.
      throw new GeneralSecurityException("malformed public key", e);
    }
    KeyPairs.requireSupported(key);
    int bits = KeyPairs.bits(key);
    if (KeyPairs.type(key).equals("rsa") && (bits < MIN_RSA_BITS || bits > MAX_RSA_BITS)) {
      throw new GeneralSecurityException(
          "an RSA key must have " + MIN_RSA_BITS + " to " + MAX_RSA_BITS + " bits");
    }
    try {
      if (request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
        return key;
      }
    } catch (OperatorCreationException | PKCSException | RuntimeException e) {
      throw new SignatureException("the signature of the request cannot be verified", e);
    }
    throw new SignatureException("the signature of the request is invalid");
  }
}
