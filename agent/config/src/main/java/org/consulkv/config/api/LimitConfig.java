package org.consulkv.config.api;

import java.time.Duration;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;

/// `limits`.
///
/// @param httpMaxConnsPerClient most open HTTP connections from one client address; 0 or less for
///   no limit
/// @param rpcHandshakeTimeout how long a caller on the server port may take to select a protocol,
///   and again for the TLS handshake
/// @param rpcMaxConnsPerClient most open connections to the server port from one address
/// @param rpcClientTimeout how long to wait for another agent's answer; blocking queries add their
///   wait time
/// @param rpcRate requests per second that a client agent may send to servers; infinite if negative
/// @param rpcMaxBurst requests that may exceed the rate
/// @param kvMaxValueSize bytes, at most 32 MiB
/// @param txnMaxReqLen bytes, at most 32 MiB
public record LimitConfig(
    int httpMaxConnsPerClient,
    Duration httpsHandshakeTimeout,
    Duration rpcHandshakeTimeout,
    int rpcMaxConnsPerClient,
    Duration rpcClientTimeout,
    double rpcRate,
    int rpcMaxBurst,
    long kvMaxValueSize,
    long txnMaxReqLen,
    RequestLimitConfig requests) {

  public static final LimitConfig DEFAULT = of(ConfigValues.defaults());

  /// Half of the 64 MiB that Ratis' queues, a message between agents and a block of a snapshot can
  /// hold. The rest is for the key, and for Base64 in a response.
  private static final long LONGEST = 32L << 20;

  public LimitConfig {
    rpcRate = rpcRate < 0 ? Double.POSITIVE_INFINITY : rpcRate;
    ConfigValidation.requirePositive("limits.rpc_handshake_timeout", rpcHandshakeTimeout);
    ConfigValidation.requirePositive("limits.rpc_client_timeout", rpcClientTimeout);
    requireWithin("limits.kv_max_value_size", kvMaxValueSize);
    requireWithin("limits.txn_max_req_len", txnMaxReqLen);
  }

  public static LimitConfig of(ConfigValues values) {
    return new LimitConfig(
        values.integer("limits.http_max_conns_per_client"),
        values.duration("limits.https_handshake_timeout"),
        values.nonZeroDuration("limits.rpc_handshake_timeout"),
        values.integer("limits.rpc_max_conns_per_client"),
        values.nonZeroDuration("limits.rpc_client_timeout"),
        values.number("limits.rpc_rate"),
        values.integer("limits.rpc_max_burst"),
        values.whole("limits.kv_max_value_size"),
        values.whole("limits.txn_max_req_len"),
        RequestLimitConfig.of(values));
  }

  private static void requireWithin(String key, long bytes) {
    ConfigValidation.requirePositive(key, bytes);
    if (bytes > LONGEST) {
      throw new ConfigException(key + " cannot be " + bytes + ". Must be at most " + LONGEST);
    }
  }
}
