package org.consulkv.pki;

import java.security.GeneralSecurityException;
import java.security.InvalidAlgorithmParameterException;
import java.security.InvalidKeyException;
import java.security.InvalidParameterException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGeneratorSpi;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.ProviderException;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Security;
import java.security.SignatureException;
import java.security.SignatureSpi;
import java.security.interfaces.ECKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.AlgorithmParameterSpec;
import java.security.spec.ECFieldFp;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPrivateKeySpec;
import java.security.spec.ECPublicKeySpec;
import java.util.function.Supplier;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.generators.ECKeyPairGenerator;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECKeyGenerationParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.ECPublicKeyParameters;
import org.bouncycastle.crypto.signers.DSADigestSigner;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.jspecify.annotations.Nullable;

/// Gives the JDK's TLS the arithmetic of Bouncy Castle for P-256, in a process that makes few
/// handshakes (ADR 0960).
///
/// Before its first signature or key pair on that curve, the JDK fills a table with 60
/// multiplications, whereas a handshake needs about four. The protocol, the certificates, the keys
/// and the allowed algorithms stay with the JDK. So does everything that this provider declines,
/// such as other curves.
public final class P256Provider extends Provider {
  P256Provider() {
    super("consul-kv P-256", "1", "P-256 without precomputation");
    putService(new Offer(this, "Signature", "SHA256withECDSA", Signatures::new));
    putService(new Offer(this, "KeyPairGenerator", "EC", Keys::new));
  }

  /// Makes it the first provider of this process, unless it is installed.
  public static void install() {
    int _ = Security.insertProviderAt(new P256Provider(), 1);
  }

  private static final class Curve {
    static final ECDomainParameters P256 =
        new ECDomainParameters(CustomNamedCurves.getByName("secp256r1"));

    private Curve() {}

    /// The JDK has only named curves, of which P-256 alone has this field.
    static boolean is(ECParameterSpec parameters) {
      return parameters.getCurve().getField() instanceof ECFieldFp field
          && field.getP().equals(P256.getCurve().getField().getCharacteristic());
    }
  }

  private static final class Offer extends Service {
    private final Supplier<Object> implementation;

    Offer(Provider provider, String type, String algorithm, Supplier<Object> implementation) {
      super(provider, type, algorithm, Offer.class.getName(), null, null);
      this.implementation = implementation;
    }

    @Override
    public Object newInstance(@Nullable Object unused) {
      return implementation.get();
    }

    @Override
    public boolean supportsParameter(Object key) {
      return key instanceof ECKey ec && Curve.is(ec.getParams());
    }
  }

  private static final class Signatures extends SignatureSpi {
    private final DSADigestSigner signer =
        new DSADigestSigner(new ECDSASigner(), new SHA256Digest());

    @Override
    protected void engineInitVerify(PublicKey key) throws InvalidKeyException {
      if (!(key instanceof ECPublicKey ec && Curve.is(ec.getParams()))) {
        throw new InvalidKeyException("not a key on P-256");
      }
      try {
        var point =
            Curve.P256.getCurve().createPoint(ec.getW().getAffineX(), ec.getW().getAffineY());
        signer.init(false, new ECPublicKeyParameters(point, Curve.P256));
      } catch (IllegalArgumentException e) {
        throw new InvalidKeyException(e.getMessage(), e);
      }
    }

    @Override
    protected void engineInitSign(PrivateKey key) throws InvalidKeyException {
      if (!(key instanceof ECPrivateKey ec && Curve.is(ec.getParams()))) {
        throw new InvalidKeyException("not a key on P-256");
      }
      try {
        signer.init(true, new ECPrivateKeyParameters(ec.getS(), Curve.P256));
      } catch (IllegalArgumentException e) {
        throw new InvalidKeyException(e.getMessage(), e);
      }
    }

    @Override
    protected void engineUpdate(byte data) {
      signer.update(data);
    }

    @Override
    protected void engineUpdate(byte[] data, int offset, int length) {
      signer.update(data, offset, length);
    }

    @Override
    protected byte[] engineSign() throws SignatureException {
      return signer.generateSignature();
    }

    @Override
    protected boolean engineVerify(byte[] signature) {
      return signer.verifySignature(signature);
    }

    @Override
    protected void engineSetParameter(@Nullable AlgorithmParameterSpec parameters)
        throws InvalidAlgorithmParameterException {
      if (parameters != null) {
        throw new InvalidAlgorithmParameterException("ECDSA has no parameters");
      }
    }

    @Override
    @Deprecated
    protected void engineSetParameter(String name, Object value) {
      throw new InvalidParameterException("ECDSA has no parameters");
    }

    @Override
    @Deprecated
    protected Object engineGetParameter(String name) {
      throw new InvalidParameterException("ECDSA has no parameters");
    }
  }

  /// Generates the key shares of TLS. After an exception, the JDK uses its own generator.
  private static final class Keys extends KeyPairGeneratorSpi {
    private final ECKeyPairGenerator generator = new ECKeyPairGenerator();
    private @Nullable ECParameterSpec curve;

    @Override
    public void initialize(int bits, SecureRandom random) {
      throw new InvalidParameterException("needs the parameters of P-256");
    }

    @Override
    public void initialize(AlgorithmParameterSpec parameters, SecureRandom random)
        throws InvalidAlgorithmParameterException {
      if (!(parameters instanceof ECParameterSpec ec && Curve.is(ec))) {
        throw new InvalidAlgorithmParameterException("needs the parameters of P-256");
      }
      curve = ec;
      generator.init(new ECKeyGenerationParameters(Curve.P256, random));
    }

    @Override
    public KeyPair generateKeyPair() {
      if (curve == null) {
        throw new ProviderException("needs the parameters of P-256");
      }
      var pair = generator.generateKeyPair();
      var point = ((ECPublicKeyParameters) pair.getPublic()).getQ();
      var w =
          new ECPoint(
              point.getAffineXCoord().toBigInteger(), point.getAffineYCoord().toBigInteger());
      var s = ((ECPrivateKeyParameters) pair.getPrivate()).getD();
      try {
        KeyFactory keys = KeyFactory.getInstance("EC");
        return new KeyPair(
            keys.generatePublic(new ECPublicKeySpec(w, curve)),
            keys.generatePrivate(new ECPrivateKeySpec(s, curve)));
      } catch (GeneralSecurityException e) {
        throw new ProviderException("cannot create a key on P-256", e);
      }
    }
  }
}
