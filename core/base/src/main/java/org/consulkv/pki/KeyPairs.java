package org.consulkv.pki;

import java.io.IOException;
import java.io.StringReader;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.Locale;
import java.util.Set;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.SubjectPublicKeyInfo;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;
import org.bouncycastle.crypto.params.AsymmetricKeyParameter;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.params.RSAKeyParameters;
import org.bouncycastle.crypto.params.RSAPrivateCrtKeyParameters;
import org.bouncycastle.crypto.util.PrivateKeyFactory;
import org.bouncycastle.crypto.util.SubjectPublicKeyInfoFactory;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.consulkv.net.PrivateKeys;

/// Generates, parses and encodes elliptic curve and RSA keys.
public final class KeyPairs {
  private KeyPairs() {}

  /// @param type `ec` or `rsa`
  public static KeyPair generate(String type, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
    generator.initialize(bits);
    return generator.generateKeyPair();
  }

  /// Decodes a public key in its X.509 encoding.
  ///
  /// @throws GeneralSecurityException if it is malformed or of another type
  public static PublicKey decodePublic(String type, byte[] encoded)
      throws GeneralSecurityException {
    try {
      return KeyFactory.getInstance(type).generatePublic(new X509EncodedKeySpec(encoded));
    } catch (RuntimeException e) {
      // The JDK throws it for some keys, such as an empty one of Ed25519.
      throw new InvalidKeyException("malformed public key", e);
    }
  }

  /// `ec` or `rsa`.
  public static String type(PublicKey key) {
    return key.getAlgorithm().toLowerCase(Locale.ROOT);
  }

  /// The size of an elliptic curve or RSA key.
  public static int bits(PublicKey key) {
    return key instanceof RSAPublicKey rsa
        ? rsa.getModulus().bitLength()
        : ((ECPublicKey) key).getParams().getOrder().bitLength();
  }

  /// Encodes an elliptic curve key as `EC PRIVATE KEY` (SEC 1), the format that Consul returns.
  public static String sec1Pem(KeyPair keys) throws GeneralSecurityException {
    var info = SubjectPublicKeyInfo.getInstance(keys.getPublic().getEncoded());
    var key =
        new org.bouncycastle.asn1.sec.ECPrivateKey(
            bits(keys.getPublic()),
            ((ECPrivateKey) keys.getPrivate()).getS(),
            info.getPublicKeyData(),
            info.getAlgorithm().getParameters());
    try {
      return Issuer.pem("EC PRIVATE KEY", key.getEncoded());
    } catch (IOException e) {
      throw new InvalidKeyException("cannot encode the private key", e);
    }
  }

  /// Parses a private key in PEM (PKCS #8, PKCS #1 or SEC 1) and computes its public key.
  ///
  /// @throws InvalidKeyException if the key is malformed, corrupt or
  ///   [unsupported][#requireSupported]
  public static KeyPair parse(String pem) throws GeneralSecurityException {
    KeyPair keys = Parser.parse(pem);
    // Detects a corrupt key before it is stored: it could not even cross-sign its replacement.
    if (!PrivateKeys.matches(keys.getPrivate(), keys.getPublic())) {
      throw new InvalidKeyException("corrupt private key: it cannot create a valid signature");
    }
    return keys;
  }

  /// Refuses all keys except RSA and those on the named curves P-256, P-384 and P-521. The JDK
  /// parses keys on other curves, but cannot compute their signatures.
  public static void requireSupported(PublicKey key) throws InvalidKeyException {
    try {
      Parser.requireSupported(SubjectPublicKeyInfo.getInstance(key.getEncoded()).getAlgorithm());
    } catch (IllegalArgumentException e) {
      throw new InvalidKeyException("malformed public key", e);
    }
  }

  /// A separate class, so that the library's parsers are loaded only for a key of the operator.
  private static final class Parser {
    /// Enough for RSA keys of 8192 bits. The parser is recursive, so this also limits its depth.
    private static final int MAX_CHARACTERS = 8192;

    private static final String MALFORMED = "malformed private key";

    private static final Set<ASN1Encodable> CURVES =
        Set.of(
            SECObjectIdentifiers.secp256r1,
            SECObjectIdentifiers.secp384r1,
            SECObjectIdentifiers.secp521r1);

    static void requireSupported(AlgorithmIdentifier key) throws InvalidKeyException {
      if (key.getAlgorithm().equals(PKCSObjectIdentifiers.rsaEncryption)) {
        return;
      }
      if (!key.getAlgorithm().equals(X9ObjectIdentifiers.id_ecPublicKey)) {
        throw new InvalidKeyException("unsupported key type; use ECDSA, or RSA without PSS");
      }
      if (key.getParameters() == null || !CURVES.contains(key.getParameters())) {
        throw new InvalidKeyException(
            "unsupported curve; use the named curve P-256, P-384 or P-521");
      }
    }

    static KeyPair parse(String pem) throws GeneralSecurityException {
      if (pem.length() > MAX_CHARACTERS) {
        throw new InvalidKeyException("longer than " + MAX_CHARACTERS + " characters");
      }
      try (PEMParser parser = new PEMParser(new StringReader(pem))) {
        for (Object block = parser.readObject(); block != null; block = parser.readObject()) {
          if (block instanceof PEMKeyPair pair) {
            return complete(pair.getPrivateKeyInfo());
          }
          if (block instanceof PrivateKeyInfo info) {
            return complete(info);
          }
        }
      } catch (IOException | InvalidKeySpecException | RuntimeException e) {
        // The libraries throw all of these for malformed input.
        throw new InvalidKeyException(MALFORMED, e);
      }
      throw new InvalidKeyException("no unencrypted private key in PEM");
    }

    private static KeyPair complete(PrivateKeyInfo info)
        throws IOException, GeneralSecurityException {
      requireSupported(info.getPrivateKeyAlgorithm());
      AsymmetricKeyParameter publicKey =
          switch (PrivateKeyFactory.createKey(info)) {
            case ECPrivateKeyParameters ec ->
                new ECPublicKeyParameters(
                    ec.getParameters().getG().multiply(ec.getD()), ec.getParameters());
            case RSAPrivateCrtKeyParameters rsa ->
                new RSAKeyParameters(false, rsa.getModulus(), rsa.getPublicExponent());
            default -> throw new InvalidKeyException(MALFORMED);
          };
      KeyFactory factory =
          KeyFactory.getInstance(publicKey instanceof RSAKeyParameters ? "RSA" : "EC");
      byte[] encoded =
          SubjectPublicKeyInfoFactory.createSubjectPublicKeyInfo(publicKey).getEncoded();
      return new KeyPair(
          factory.generatePublic(new X509EncodedKeySpec(encoded)),
          factory.generatePrivate(new PKCS8EncodedKeySpec(info.getEncoded())));
    }
  }
}
