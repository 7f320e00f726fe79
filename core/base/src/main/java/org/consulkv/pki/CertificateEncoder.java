package org.consulkv.pki;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityKeyIdentifier;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.GeneralSubtree;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.asn1.x509.NameConstraints;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.jspecify.annotations.Nullable;

/// Encodes the certificates of one authority with Bouncy Castle. The library is loaded only when a
/// certificate is signed.
///
/// Threading: thread-safe.
///
/// @see "RFC 5280, section 4"
final class CertificateEncoder {
  private static final int SERIAL_BITS = 126;
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);
  private static final SecureRandom RANDOM = new SecureRandom();

  private final X500Name issuer;
  private final AuthorityKeyIdentifier issuerId;
  private final PrivateKey key;
  private final boolean selfSigning;

  /// @param authority the issuer's certificate; null if it is new
  CertificateEncoder(
      X500Principal name, PublicKey publicKey, PrivateKey key, @Nullable X509Certificate authority)
      throws GeneralSecurityException {
    var ids = new JcaX509ExtensionUtils();
    issuer = X500Name.getInstance(name.getEncoded());
    issuerId =
        authority == null
            ? ids.createAuthorityKeyIdentifier(publicKey)
            : new AuthorityKeyIdentifier(
                ids.createAuthorityKeyIdentifier(authority).getKeyIdentifierOctets());
    this.key = key;
    selfSigning = authority == null;
  }

  static X500Principal name(String commonName) throws CertificateException {
    try {
      return new X500Principal(x500Name(commonName).getEncoded());
    } catch (IOException e) {
      throw new CertificateException("cannot encode the name " + commonName, e);
    }
  }

  static String commonName(X500Principal name) {
    var names = X500Name.getInstance(name.getEncoded()).getRDNs(BCStyle.CN);
    return names.length == 1 && names[0].getFirst().getValue() instanceof ASN1String text
        ? text.getString()
        : "";
  }

  private static X500Name x500Name(String commonName) {
    return new X500NameBuilder().addRDN(BCStyle.CN, new DERUTF8String(commonName)).build();
  }

  /// Returns the certificate in DER.
  byte[] sign(CertificateRequest request, PublicKey subject, Instant now)
      throws GeneralSecurityException {
    BigInteger serial = new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS);
    var publicKey = SubjectPublicKeyInfo.getInstance(subject.getEncoded());
    var builder =
        new X509v3CertificateBuilder(
            issuer,
            serial,
            Date.from(now.minus(CLOCK_SKEW)),
            Date.from(now.plus(request.life())),
            x500Name(request.commonName()),
            publicKey);
    try {
      addUsages(builder, request);
      // An intermediate signs only leaf certificates.
      builder.addExtension(
          Extension.basicConstraints,
          true,
          request.authority() && !selfSigning
              ? new BasicConstraints(0)
              : new BasicConstraints(request.authority()));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(publicKey));
      builder.addExtension(Extension.authorityKeyIdentifier, false, issuerId);
      addNames(builder, request);
      return builder.build(new Signer(key)).getEncoded();
    } catch (IOException | RuntimeOperatorException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  /// Returns a copy of a root that this authority has signed, in DER.
  byte[] crossSign(X509Certificate root, String uri) throws GeneralSecurityException {
    var builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS),
            root.getNotBefore(),
            root.getNotAfter(),
            X500Name.getInstance(root.getSubjectX500Principal().getEncoded()),
            root.getPublicKey());
    try {
      var original = new X509CertificateHolder(root.getEncoded());
      for (ASN1ObjectIdentifier id : original.getExtensions().getExtensionOIDs()) {
        if (!id.equals(Extension.authorityKeyIdentifier)
            && !id.equals(Extension.subjectAlternativeName)) {
          builder.addExtension(original.getExtension(id));
        }
      }
      builder.addExtension(Extension.authorityKeyIdentifier, false, issuerId);
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(ascii(GeneralName.uniformResourceIdentifier, uri)));
      return builder.build(new Signer(key)).getEncoded();
    } catch (IOException | RuntimeOperatorException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  private static void addUsages(X509v3CertificateBuilder builder, CertificateRequest request)
      throws IOException {
    int usage =
        request.authority() ? KeyUsage.keyCertSign | KeyUsage.cRLSign : KeyUsage.keyEncipherment;
    builder.addExtension(Extension.keyUsage, true, new KeyUsage(KeyUsage.digitalSignature | usage));
    if (!request.usages().isEmpty()) {
      KeyPurposeId[] purposes =
          request.usages().stream()
              .map(id -> KeyPurposeId.getInstance(new ASN1ObjectIdentifier(id)))
              .toArray(KeyPurposeId[]::new);
      builder.addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes));
    }
  }

  private static void addNames(X509v3CertificateBuilder builder, CertificateRequest request)
      throws IOException {
    List<GeneralName> names = new ArrayList<>();
    request.dnsNames().forEach(name -> names.add(ascii(GeneralName.dNSName, name)));
    request.addresses().forEach(address -> names.add(address(address)));
    request.uris().forEach(uri -> names.add(ascii(GeneralName.uniformResourceIdentifier, uri)));
    if (!names.isEmpty()) {
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(names.toArray(GeneralName[]::new)));
    }
    if (!request.permittedNames().isEmpty()) {
      GeneralSubtree[] permitted =
          request.permittedNames().stream()
              .map(name -> new GeneralSubtree(ascii(GeneralName.dNSName, name)))
              .toArray(GeneralSubtree[]::new);
      builder.addExtension(Extension.nameConstraints, true, new NameConstraints(permitted, null));
    }
  }

  private static GeneralName ascii(int kind, String name) {
    if (!DERIA5String.isIA5String(name)) {
      throw new IllegalArgumentException("not an ASCII name: " + name);
    }
    return new GeneralName(kind, name);
  }

  private static GeneralName address(String text) {
    try {
      return new GeneralName(
          GeneralName.iPAddress, new DEROctetString(InetAddress.ofLiteral(text).getAddress()));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("not an IP address: " + text, e);
    }
  }

  /// Replaces the library's signer, which first loads the identifiers of all its algorithms.
  private static final class Signer implements ContentSigner {
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private final PrivateKey key;

    Signer(PrivateKey key) {
      this.key = key;
    }

    private boolean isRsa() {
      return key.getAlgorithm().equals("RSA");
    }

    @Override
    public AlgorithmIdentifier getAlgorithmIdentifier() {
      return isRsa()
          ? new AlgorithmIdentifier(PKCSObjectIdentifiers.sha256WithRSAEncryption, DERNull.INSTANCE)
          : new AlgorithmIdentifier(X9ObjectIdentifiers.ecdsa_with_SHA256);
    }

    @Override
    public OutputStream getOutputStream() {
      return content;
    }

    @Override
    public byte[] getSignature() {
      try {
        Signature signature = Signature.getInstance(isRsa() ? "SHA256withRSA" : "SHA256withECDSA");
        signature.initSign(key);
        signature.update(content.toByteArray());
        return signature.sign();
      } catch (GeneralSecurityException e) {
        throw new RuntimeOperatorException(e.getMessage(), e);
      }
    }
  }
}
