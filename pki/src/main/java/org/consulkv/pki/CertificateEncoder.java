package org.consulkv.pki;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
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
import org.bouncycastle.asn1.DERIA5String;
import org.bouncycastle.asn1.DERNull;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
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
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.jspecify.annotations.Nullable;

/// Encodes certificates with Bouncy Castle; the JDK computes the signatures. The library is loaded
/// only when a certificate is signed.
///
/// @see "RFC 5280, section 4"
final class CertificateEncoder {
  private static final int SERIAL_BITS = 126;
  private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);
  private static final SecureRandom RANDOM = new SecureRandom();

  private CertificateEncoder() {}

  static X500Principal name(String commonName) throws CertificateException {
    try {
      return new X500Principal(
          new X500NameBuilder()
              .addRDN(BCStyle.CN, new DERUTF8String(commonName))
              .build()
              .getEncoded());
    } catch (IOException e) {
      throw new CertificateException("cannot encode the name " + commonName, e);
    }
  }

  /// Returns the certificate in DER.
  ///
  /// @param authority the issuer's certificate; null if it is new
  static byte[] sign(
      CertificateRequest request,
      PublicKey subject,
      X500Principal issuer,
      KeyPair issuerKeys,
      @Nullable X509Certificate authority,
      Instant now)
      throws GeneralSecurityException {
    var builder =
        new JcaX509v3CertificateBuilder(
            issuer,
            new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS),
            Date.from(now.minus(CLOCK_SKEW)),
            Date.from(now.plus(request.life())),
            name(request.commonName()),
            subject);
    var ids = new JcaX509ExtensionUtils();
    AuthorityKeyIdentifier issuerId =
        authority == null
            ? ids.createAuthorityKeyIdentifier(issuerKeys.getPublic())
            : new AuthorityKeyIdentifier(
                ids.createAuthorityKeyIdentifier(authority).getKeyIdentifierOctets());

    try {
      addUsages(builder, request);
      // An intermediate signs only leaf certificates.
      builder.addExtension(
          Extension.basicConstraints,
          true,
          request.authority() && authority != null
              ? new BasicConstraints(0)
              : new BasicConstraints(request.authority()));
      builder.addExtension(
          Extension.subjectKeyIdentifier, false, ids.createSubjectKeyIdentifier(subject));
      builder.addExtension(Extension.authorityKeyIdentifier, false, issuerId);
      addNames(builder, request);
      return builder.build(new JdkSigner(issuerKeys.getPrivate())).getEncoded();
    } catch (IOException | RuntimeOperatorException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }

  /// Returns a copy of a root that another authority has signed, in DER.
  static byte[] crossSign(
      X509Certificate root, String uri, X509Certificate authority, PrivateKey key)
      throws GeneralSecurityException {
    var builder =
        new JcaX509v3CertificateBuilder(
            authority.getSubjectX500Principal(),
            new BigInteger(SERIAL_BITS, RANDOM).setBit(SERIAL_BITS),
            root.getNotBefore(),
            root.getNotAfter(),
            root.getSubjectX500Principal(),
            root.getPublicKey());
    try {
      var original = new X509CertificateHolder(root.getEncoded());
      for (ASN1ObjectIdentifier id : original.getExtensions().getExtensionOIDs()) {
        if (!id.equals(Extension.authorityKeyIdentifier)
            && !id.equals(Extension.subjectAlternativeName)) {
          builder.addExtension(original.getExtension(id));
        }
      }
      byte[] issuerId =
          new JcaX509ExtensionUtils()
              .createAuthorityKeyIdentifier(authority)
              .getKeyIdentifierOctets();
      builder.addExtension(
          Extension.authorityKeyIdentifier, false, new AuthorityKeyIdentifier(issuerId));
      builder.addExtension(
          Extension.subjectAlternativeName,
          false,
          new GeneralNames(ascii(GeneralName.uniformResourceIdentifier, uri)));
      return builder.build(new JdkSigner(key)).getEncoded();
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
  private static final class JdkSigner implements ContentSigner {
    private final ByteArrayOutputStream content = new ByteArrayOutputStream();
    private final PrivateKey key;
    private final boolean rsa;

    JdkSigner(PrivateKey key) {
      this.key = key;
      rsa = key.getAlgorithm().equals("RSA");
    }

    @Override
    public AlgorithmIdentifier getAlgorithmIdentifier() {
      return rsa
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
        Signature signature = Signature.getInstance(rsa ? "SHA256withRSA" : "SHA256withECDSA");
        signature.initSign(key);
        signature.update(content.toByteArray());
        return signature.sign();
      } catch (GeneralSecurityException e) {
        throw new RuntimeOperatorException(e.getMessage(), e);
      }
    }
  }
}
