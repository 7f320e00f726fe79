package org.consulkv.testkit.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Locale;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.security.auth.x500.X500Principal;
import org.consulkv.testkit.machine.Await;

/// A key with a certificate that has exactly the given extensions, also ones that libraries refuse
/// to write.
public record Identity(KeyPair keys, X509Certificate certificate) {
  /// An extension in DER, as hexadecimal digits.
  public record Extension(String hex) {}

  public static final Extension CA = extension("551d13", hex("30030101ff"));
  public static final Extension CA_WITHOUT_INTERMEDIATES =
      extension("551d13", hex("30060101ff020100"));
  public static final Extension SERVER_AUTH = extension("551d25", hex("300a06082b06010505070301"));
  public static final Extension CLIENT_AUTH = extension("551d25", hex("300a06082b06010505070302"));
  public static final Extension ONLY_KEY_ENCIPHERMENT = extension("551d0f", hex("03020520"));
  public static final Extension NETSCAPE_SERVER = extension("6086480186f8420101", hex("03020640"));
  public static final Extension UNKNOWN_CRITICAL = new Extension("300c06032a03040101ff04020500");

  private static final String SHA256 = "SHA256withECDSA";
  private static final String SHA1 = "SHA1withECDSA";
  private static final String FAR_FUTURE = "20991231000000Z";

  /// Subject alternative names; those that start with a digit or a colon are addresses.
  public static Extension names(String... names) {
    return extension(
        "551d11", der(0x30, Stream.of(names).map(Identity::name).toArray(byte[][]::new)));
  }

  /// A name constraint.
  public static Extension permits(String domain) {
    return extension("551d1e", der(0x30, der(0xa0, der(0x30, name(domain)))));
  }

  /// A name constraint that excludes a domain.
  public static Extension excludes(String domain) {
    return extension("551d1e", der(0x30, der(0xa1, der(0x30, name(domain)))));
  }

  public static Identity selfSigned(String name, Extension... extensions) {
    KeyPair keys = newKeys();
    return sign(name, keys, new X500Principal("CN=" + name), keys, FAR_FUTURE, SHA256, extensions);
  }

  public Identity issue(String name, Extension... extensions) {
    return issue(name, newKeys(), extensions);
  }

  /// Issues a certificate for a given key.
  public Identity issue(String name, KeyPair subject, Extension... extensions) {
    return issueUntil(name, subject, FAR_FUTURE, extensions);
  }

  /// Issues an expired certificate for the subject and key of another one.
  public Identity issueExpired(Identity subject, Extension... extensions) {
    String name = subject.certificate.getSubjectX500Principal().getName().substring("CN=".length());
    return issueUntil(name, subject.keys, "20010101000000Z", extensions);
  }

  /// Issues a certificate that is valid for this time from now, and for less than a second more.
  public Identity issueFor(Duration time, String name, Extension... extensions) {
    String until =
        DateTimeFormatter.ofPattern("uuuuMMddHHmmss'Z'", Locale.ROOT)
            .format(Instant.now().plus(time).plusSeconds(1).atOffset(ZoneOffset.UTC));
    return issueUntil(name, newKeys(), until, extensions);
  }

  /// Blocks until the certificate has expired.
  public void awaitExpiry() {
    Await.until(() -> Instant.now().isAfter(certificate.getNotAfter().toInstant().plusMillis(1)));
  }

  /// Returns a new context that presents this certificate.
  ///
  /// @param trust none for the authorities of the JDK
  public SSLContext context(TrustManager... trust) throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    store.setKeyEntry("own", keys.getPrivate(), new char[0], new Certificate[] {certificate});
    var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, new char[0]);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(managers.getKeyManagers(), trust.length == 0 ? null : trust, null);
    return context;
  }

  private Identity issueUntil(String name, KeyPair subject, String until, Extension... extensions) {
    return sign(
        name, subject, certificate.getSubjectX500Principal(), keys, until, SHA256, extensions);
  }

  public Identity issueWithSha1(String name, Extension... extensions) {
    X500Principal issuer = certificate.getSubjectX500Principal();
    return sign(name, newKeys(), issuer, keys, FAR_FUTURE, SHA1, extensions);
  }

  public String certificatePem() throws GeneralSecurityException {
    return pem("CERTIFICATE", certificate.getEncoded());
  }

  public String keyPem() {
    return pem("PRIVATE KEY", keys.getPrivate().getEncoded());
  }

  private static Identity sign(
      String name,
      KeyPair subject,
      X500Principal issuer,
      KeyPair issuerKeys,
      String until,
      String algorithm,
      Extension... extensions) {
    byte[] algorithmId =
        hex(algorithm.equals(SHA1) ? "300906072a8648ce3d0401" : "300a06082a8648ce3d040302");
    byte[][] encoded = Stream.of(extensions).map(it -> hex(it.hex())).toArray(byte[][]::new);
    byte[] content =
        der(
            0x30,
            hex("a003020102"),
            der(0x02, BigInteger.valueOf(name.hashCode()).abs().toByteArray()),
            algorithmId,
            issuer.getEncoded(),
            der(
                0x30,
                der(0x18, "20000101000000Z".getBytes(US_ASCII)),
                der(0x18, until.getBytes(US_ASCII))),
            new X500Principal("CN=" + name).getEncoded(),
            subject.getPublic().getEncoded(),
            encoded.length == 0 ? new byte[0] : der(0xa3, der(0x30, encoded)));
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initSign(issuerKeys.getPrivate());
      signature.update(content);
      byte[] signed = der(0x30, content, algorithmId, der(0x03, new byte[1], signature.sign()));
      var factory = CertificateFactory.getInstance("X.509");
      return new Identity(
          subject, (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(signed)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create the certificate of " + name, e);
    }
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a key", e);
    }
  }

  private static byte[] name(String name) {
    return name.matches("[0-9:].*")
        ? der(0x87, InetAddress.ofLiteral(name).getAddress())
        : der(0x82, name.getBytes(US_ASCII));
  }

  private static Extension extension(String oid, byte[] value) {
    return new Extension(
        HexFormat.of().formatHex(der(0x30, der(0x06, hex(oid)), der(0x04, value))));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Stream.of(parts).mapToInt(part -> part.length).sum();
    var out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 0xff) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 0x7f) {
      out.write(0x81);
    }
    out.write(length);
    Stream.of(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static String pem(String label, byte[] content) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    return "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
  }
}
