package org.consulkv.config;

import java.time.Duration;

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
/// @param kvMaxValueSize bytes, at most 64 MiB
/// @param txnMaxReqLen bytes, at most 64 MiB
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

  public static final LimitConfig DEFAULT =
      new LimitConfig(
          200,
          Duration.ofSeconds(5),
          Duration.ofSeconds(5),
          100,
          Duration.ofSeconds(60),
          Double.POSITIVE_INFINITY,
          1000,
          512 * 1024,
          512 * 1024,
          RequestLimitConfig.DEFAULT);

  /// The size limit of a log entry. A server needs several times as much memory to process it.
  private static final long LONGEST = 64L << 20;

  public LimitConfig {
    rpcRate = rpcRate < 0 ? Double.POSITIVE_INFINITY : rpcRate;
    ConfigValidation.requirePositive("limits.rpc_handshake_timeout", rpcHandshakeTimeout);
    ConfigValidation.requirePositive("limits.rpc_client_timeout", rpcClientTimeout);
    requireWithin("limits.kv_max_value_size", kvMaxValueSize);
    requireWithin("limits.txn_max_req_len", txnMaxReqLen);
  }

  /// Returns these limits with the reloadable ones of a newer configuration.
  LimitConfig reloaded(LimitConfig newer) {
    return new LimitConfig(
        newer.httpMaxConnsPerClient,
        httpsHandshakeTimeout,
        rpcHandshakeTimeout,
        newer.rpcMaxConnsPerClient,
        newer.rpcClientTimeout,
        newer.rpcRate,
        newer.rpcMaxBurst,
        kvMaxValueSize,
        txnMaxReqLen,
        newer.requests);
  }

  private static void requireWithin(String key, long bytes) {
    ConfigValidation.requirePositive(key, bytes);
    if (bytes > LONGEST) {
      throw new ConfigException(key + " cannot be " + bytes + ". Must be at most " + LONGEST);
    }
  }
}
