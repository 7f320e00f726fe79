package org.consulkv.config.source;

import java.net.InetAddress;
import java.time.Duration;
import org.consulkv.config.address.AddressException;
import org.consulkv.config.address.IpAddresses;

/// Validation that several sections need. Errors name the key as the user wrote it.
public final class ConfigValidation {
  private ConfigValidation() {}

  public static void requirePositive(String key, long value) {
    if (value <= 0) {
      throw new ConfigException(key + " cannot be " + value + ". Must be greater than zero");
    }
  }

  public static void requirePositive(String key, Duration value) {
    if (value.isZero() || value.isNegative()) {
      throw new ConfigException(key + " must be positive");
    }
  }

  public static void requireNotNegative(String key, Duration value) {
    if (value.isNegative()) {
      throw new ConfigException(key + " must not be negative");
    }
  }

  public static void requireNotNegative(String key, long value) {
    if (value < 0) {
      throw new ConfigException(
          key + " cannot be " + value + ". Must be greater than or equal to zero");
    }
  }

  public static void requireAtLeast(String key, Duration value, Duration least, String shown) {
    if (value.compareTo(least) < 0) {
      throw new ConfigException(key + " must be >= " + shown);
    }
  }

  /// @throws ConfigException unless the value is a CIDR block such as `10.0.0.0/8`
  public static void requireNetwork(String key, String network) {
    try {
      if (network.indexOf('/') < 0) {
        throw new ConfigException(
            key + ": invalid CIDR address: " + network + "; expected a network such as 10.0.0.0/8");
      }
      boolean _ = IpAddresses.contains(network, InetAddress.getLoopbackAddress());
    } catch (AddressException e) {
      throw new ConfigException(key + ": " + e.getMessage());
    }
  }
}
