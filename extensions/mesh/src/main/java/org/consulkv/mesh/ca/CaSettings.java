package org.consulkv.mesh.ca;

import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.NoSuchAlgorithmException;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.Quoting;
import org.consulkv.base.time.Durations;
import org.consulkv.net.Ascii;
import org.consulkv.pki.Issuer;
import org.consulkv.pki.KeyPairs;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// The configuration of the built-in provider, from the API or from `connect.ca_config`.
///
/// @param fields with the documented names; create it with [#parse], or from stored fields
public record CaSettings(Fields fields) {
  public static final String PROVIDER = "consul";

  private static final String LEAF_TTL = "LeafCertTTL";
  private static final String INTERMEDIATE_TTL = "IntermediateCertTTL";
  private static final String ROOT_TTL = "RootCertTTL";
  private static final String KEY_TYPE = "PrivateKeyType";
  private static final String KEY_BITS = "PrivateKeyBits";
  private static final String PRIVATE_KEY = "PrivateKey";
  private static final String ROOT_CERT = "RootCert";
  private static final String PER_SECOND = "CSRMaxPerSecond";
  private static final String CONCURRENT = "CSRMaxConcurrent";
  private static final String CLUSTER_ID = "ClusterID";

  /// Configurations of old releases of Consul contain it. It never had an effect.
  private static final String ROTATION_PERIOD = "RotationPeriod";

  private static final List<String> NAMES =
      List.of(
          LEAF_TTL,
          INTERMEDIATE_TTL,
          ROOT_TTL,
          KEY_TYPE,
          KEY_BITS,
          PRIVATE_KEY,
          ROOT_CERT,
          PER_SECOND,
          CONCURRENT,
          CLUSTER_ID,
          ROTATION_PERIOD);
  private static final Set<String> DURATIONS = Set.of(LEAF_TTL, INTERMEDIATE_TTL, ROOT_TTL);
  private static final int MAX_CERTIFICATE_CHARACTERS = 8192;

  public static final CaSettings DEFAULT =
      new CaSettings(
          Fields.NONE.with(INTERMEDIATE_TTL, new Text("8760h")).with(LEAF_TTL, new Text("72h")));

  /// Names are compared without case and underscores. Null selects the default, and so does an
  /// empty string unless it stands for a lifetime.
  ///
  /// @throws ApiException if a field is unknown or invalid
  public static CaSettings parse(Fields given) {
    Fields fields = DEFAULT.fields;
    Set<String> seen = new HashSet<>();
    for (var field : given.fields().entrySet()) {
      String name =
          documentedName(field.getKey())
              .orElseThrow(() ->
                  invalid(
                      "unknown field "
                          + Quoting.go(field.getKey())
                          + "; "
                          + Choices.hint(field.getKey(), NAMES)));
      require(seen.add(name), name + " is given more than once");
      boolean isUnset = field.getValue().equals(new Text("")) && !DURATIONS.contains(name);
      if (!(field.getValue() instanceof Absent) && !isUnset) {
        fields = fields.with(name, field.getValue());
      }
    }
    CaSettings settings = new CaSettings(fields);
    settings.validate();
    return settings;
  }

  /// The documented spelling of a field's name; empty if the field is unknown.
  public static Optional<String> documentedName(String given) {
    return NAMES.stream().filter(it -> Ascii.same(given.replace("_", ""), it)).findFirst();
  }

  /// Like [#parse], for an authority that has this key already, whatever the fields say about it.
  ///
  /// @param secondary whether the root is that of another datacenter
  static CaSettings ofKey(Fields given, String privateKey, boolean secondary) {
    Set<String> replaced = Set.of(PRIVATE_KEY, KEY_TYPE, KEY_BITS, CLUSTER_ID);
    Map<String, ConfigValue> kept = new LinkedHashMap<>(given.fields());
    kept.keySet()
        .removeIf(name ->
            documentedName(name)
                .filter(it -> replaced.contains(it) || (secondary && it.equals(ROOT_CERT)))
                .isPresent());
    return parse(new Fields(kept).with(PRIVATE_KEY, new Text(privateKey))).completeKeyType(DEFAULT);
  }

  static boolean isClusterId(String text) {
    return text.matches("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
  }

  private void validate() {
    require(
        leafTtl().compareTo(Duration.ofHours(1)) >= 0,
        "leaf cert TTL must be greater or equal than 1h0m0s");
    require(
        leafTtl().compareTo(Duration.ofDays(365)) <= 0,
        "leaf cert TTL must be less than 8760h0m0s");
    for (String name : List.of(INTERMEDIATE_TTL, ROOT_TTL)) {
      Duration ttl = name.equals(ROOT_TTL) ? rootTtl() : intermediateTtl();
      require(
          ttl.compareTo(Durations.multiply(leafTtl(), 3)) >= 0,
          name + " must be at least 3 times " + LEAF_TTL);
    }
    requireKeySize(KEY_TYPE + " and " + KEY_BITS, keyType(), keyBits());
    require(signaturesPerSecond() >= 0, PER_SECOND + " must not be negative");
    require(concurrentSignatures() >= 0, CONCURRENT + " must not be negative");
    require(clusterId().isEmpty() || isClusterId(clusterId()), CLUSTER_ID + " must be a UUID");
    Duration _ = duration(ROTATION_PERIOD, Duration.ZERO);
    Optional<KeyPair> keys = keys();
    Optional<X509Certificate> root = root();
    if (keys.isPresent() && root.isPresent()) {
      require(
          keys.get().getPublic().equals(root.get().getPublicKey()),
          "PrivateKey does not belong to RootCert");
    }
  }

  private static void requireKeySize(String field, String type, int bits) {
    require(
        Set.of("ec256", "ec384", "ec521", "rsa2048", "rsa3072", "rsa4096").contains(type + bits),
        field + " must be ec with 256, 384 or 521 bits, or rsa with 2048, 3072 or 4096 bits");
  }

  Duration leafTtl() {
    return duration(LEAF_TTL, Duration.ofDays(3));
  }

  /// How long a root stays trusted after it was replaced.
  Duration replacedRootTtl() {
    return Durations.multiply(leafTtl(), 2);
  }

  Duration intermediateTtl() {
    return duration(INTERMEDIATE_TTL, Duration.ofDays(365));
  }

  Duration rootTtl() {
    return duration(ROOT_TTL, Duration.ofDays(3650));
  }

  String keyType() {
    return fields.has(KEY_TYPE) ? Ascii.lower(text(KEY_TYPE)) : "ec";
  }

  int keyBits() {
    int bits = whole(KEY_BITS);
    return bits != 0 ? bits : keyType().equals("rsa") ? 2048 : 256;
  }

  /// For each server; 0 for no limit.
  public double signaturesPerSecond() {
    return number(PER_SECOND, 50);
  }

  /// For each server; 0 for no limit.
  int concurrentSignatures() {
    return whole(CONCURRENT);
  }

  /// The first label of the trust domain; empty for a random one.
  String clusterId() {
    return Ascii.lower(text(CLUSTER_ID));
  }

  public boolean hasKey() {
    return fields.has(PRIVATE_KEY);
  }

  public boolean hasRoot() {
    return fields.has(ROOT_CERT);
  }

  /// The operator's key for the root.
  Optional<KeyPair> keys() {
    if (!hasKey()) {
      return Optional.empty();
    }
    try {
      KeyPair keys = KeyPairs.parse(text(PRIVATE_KEY));
      requireKeySize(PRIVATE_KEY, KeyPairs.type(keys.getPublic()), KeyPairs.bits(keys.getPublic()));
      return Optional.of(keys);
    } catch (GeneralSecurityException e) {
      throw invalid(PRIVATE_KEY + ": " + e.getMessage());
    }
  }

  /// The operator's root certificate.
  Optional<X509Certificate> root() {
    if (!hasRoot()) {
      return Optional.empty();
    }
    String pem = text(ROOT_CERT);
    // It is stored and returned as given, so it must not include a private key.
    require(
        pem.length() <= MAX_CERTIFICATE_CHARACTERS
            && pem.indexOf("-----BEGIN") == pem.lastIndexOf("-----BEGIN"),
        "RootCert must be one certificate of at most 8 KiB");
    try {
      X509Certificate root = Issuer.parse(pem);
      boolean[] usage = root.getKeyUsage();
      int keyCertSign = 5;
      require(
          root.getBasicConstraints() >= 0 && (usage == null || usage[keyCertSign]),
          "RootCert is not a CA certificate");
      require(
          !root.hasUnsupportedCriticalExtension(),
          "RootCert has an unknown critical extension, so clients would reject its certificates");
      KeyPairs.requireSupported(root.getPublicKey());
      require(Issuer.hasIssued(root, root), "RootCert is not self-signed");
      return Optional.of(root);
    } catch (CertificateException _) { // its message consists of class names
      throw invalid(
          "RootCert is not a valid certificate in PEM; if it has an elliptic curve key, that must"
              + " be uncompressed and on a named curve");
    } catch (NoSuchAlgorithmException _) {
      throw invalid("RootCert has an unsupported signature algorithm; sign it with SHA-256");
    } catch (GeneralSecurityException e) {
      throw invalid(ROOT_CERT + ": " + e.getMessage());
    }
  }

  /// Completes the key's type and size, so that they describe the key that will be in use. Omitted
  /// ones stay as before, because a change would rotate the root.
  ///
  /// @throws ApiException if a size without a type would replace an RSA key with an elliptic curve
  CaSettings completeKeyType(CaSettings before) {
    Optional<PublicKey> key = keys().map(KeyPair::getPublic);
    if (key.isPresent()) {
      return withKeyType(KeyPairs.type(key.get()), KeyPairs.bits(key.get()));
    }
    boolean sameType = !fields.has(KEY_TYPE) || keyType().equals(before.keyType());
    // A root without its key is accepted only if it is the active one.
    if (hasRoot() || (sameType && whole(KEY_BITS) == 0)) {
      return withKeyType(before.keyType(), before.keyBits());
    }
    require(
        fields.has(KEY_TYPE) || keyType().equals(before.keyType()),
        KEY_BITS + " needs " + KEY_TYPE + ", because the current key is " + before.keyType());
    return this;
  }

  private CaSettings withKeyType(String type, int bits) {
    return type.equals(keyType()) && bits == keyBits()
        ? this
        : new CaSettings(fields.with(KEY_TYPE, new Text(type)).with(KEY_BITS, new Numeric(bits)));
  }

  /// Returns the stored fields with the default life of a root, which clients expect.
  Fields shown() {
    return fields.has(ROOT_TTL)
        ? fields
        : fields.with(ROOT_TTL, new Text(rootTtl().toHours() + "h"));
  }

  /// The fields without the private key, which is stored only once, and encrypted.
  Fields stored() {
    return without(List.of(PRIVATE_KEY));
  }

  /// The same in a secondary datacenter, whose root is that of the primary one.
  Fields storedInSecondary() {
    return without(List.of(PRIVATE_KEY, ROOT_CERT, CLUSTER_ID));
  }

  /// The fields without those that describe the root and its key.
  Fields withoutRoot() {
    return without(List.of(PRIVATE_KEY, ROOT_CERT, CLUSTER_ID, KEY_TYPE, KEY_BITS));
  }

  /// Returns the settings that agents need to pace their renewals.
  public Fields forAgents() {
    ConfigValue limit = fields.get(PER_SECOND);
    return limit == null ? Fields.NONE : Fields.NONE.with(PER_SECOND, limit);
  }

  private Fields without(List<String> names) {
    Map<String, ConfigValue> kept = new LinkedHashMap<>(fields.fields());
    names.forEach(kept::remove);
    return new Fields(kept);
  }

  private String text(String name) {
    require(!fields.has(name) || fields.get(name) instanceof Text, name + " must be a string");
    return fields.text(name);
  }

  private int whole(String name) {
    double number = number(name, 0);
    require(number == (int) number, name + " must be a whole number");
    return (int) number;
  }

  private double number(String name, double byDefault) {
    return switch (fields.get(name)) {
      case null -> byDefault;
      case Numeric(double number) when Double.isFinite(number) -> number;
      case Text(String text) when text.matches("-?[0-9]{1,9}(\\.[0-9]{1,9})?") ->
          Double.parseDouble(text);
      default -> throw invalid(name + " must be a number");
    };
  }

  private Duration duration(String name, Duration byDefault) {
    try {
      return switch (fields.get(name)) {
        case null -> byDefault;
        case Numeric(double nanos) -> Duration.ofNanos((long) nanos);
        default -> GoDuration.parse(text(name));
      };
    } catch (IllegalArgumentException e) {
      throw invalid(name + ": " + e.getMessage());
    }
  }

  static void require(boolean holds, String problem) {
    if (!holds) {
      throw invalid(problem);
    }
  }

  private static ApiException invalid(String problem) {
    return new ApiException(ErrorKind.REFUSED, "error configuring provider: " + problem);
  }

  /// Omits the private key.
  @Override
  public String toString() {
    return "CaSettings[" + stored() + "]";
  }
}
