package org.consulkv.config.api;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.consulkv.base.collection.HashTables;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValidation;
import org.consulkv.config.source.ConfigValues;

/// `http_config`.
///
/// @param blockEndpoints path prefixes whose requests are refused with status 403
/// @param responseHeaders headers that are added to every response
/// @param allowWriteHttpFrom networks such as `10.0.0.0/8` whose clients may write; empty for all
/// @param allowedOrigins origins of other web pages that may send requests, or `*`
/// @param allowedHosts further names by which browsers may reach the agent: `name`, `*.domain`, `*`
/// @param maxHeaderBytes size limit for the headers of a request
/// @param readHeaderTimeout time from the first byte of a request to the end of its headers
/// @param unprintableCharFilter whether paths with unprintable characters are refused
/// @param validateKeys whether `/v1/kv` refuses the key names that Consul refuses since 1.22
public record HttpConfig(
    List<String> blockEndpoints,
    Map<String, String> responseHeaders,
    List<String> allowWriteHttpFrom,
    List<String> allowedOrigins,
    List<String> allowedHosts,
    boolean useCache,
    int maxHeaderBytes,
    Duration readHeaderTimeout,
    Timeouts timeouts,
    boolean unprintableCharFilter,
    boolean validateKeys) {

  public HttpConfig {
    blockEndpoints = List.copyOf(blockEndpoints);
    responseHeaders = HashTables.copyOf(responseHeaders);
    allowWriteHttpFrom = List.copyOf(allowWriteHttpFrom);
    allowWriteHttpFrom.forEach(
        network -> ConfigValidation.requireNetwork("http_config.allow_write_http_from", network));
    allowedOrigins =
        validated(
            "allowed_origins",
            allowedOrigins,
            "\\*|[a-zA-Z][\\w+.-]*://[\\w.:\\[\\]-]+",
            "an origin such as https://example.com:8443, without a path");
    allowedHosts =
        validated(
            "allowed_hosts",
            allowedHosts,
            "\\*|(\\*\\.)?[\\w.-]+",
            "a name such as consul.example.com or *.example.com, without a port");
    ConfigValidation.requirePositive("http_config.max_header_bytes", maxHeaderBytes);
    ConfigValidation.requirePositive("http_config.read_header_timeout", readHeaderTimeout);
  }

  public static HttpConfig of(ConfigValues values) {
    return new HttpConfig(
        values.texts("http_config.block_endpoints"),
        values.map("http_config.response_headers"),
        values.texts("http_config.allow_write_http_from"),
        values.texts("http_config.allowed_origins"),
        values.texts("http_config.allowed_hosts"),
        values.flag("http_config.use_cache"),
        values.nonZeroInteger("http_config.max_header_bytes"),
        values.nonZeroDuration("http_config.read_header_timeout"),
        new Timeouts(
            values.duration("http_config.read_timeout"),
            values.duration("http_config.write_timeout"),
            values.duration("http_config.idle_timeout")),
        !values.flag("disable_http_unprintable_char_filter"),
        !values.flag("disable_kv_key_validation"));
  }

  private static List<String> validated(
      String key, List<String> values, String regex, String expected) {
    for (String value : values) {
      if (!value.matches(regex)) {
        throw new ConfigException("http_config." + key + ": \"" + value + "\" is not " + expected);
      }
    }
    return List.copyOf(values);
  }

  /// Time limits of clients; zero for no limit.
  ///
  /// @param read from the end of a request's headers to the end of its body
  /// @param write from the end of a request's headers to the end of the response
  /// @param idle for a connection without a request
  public record Timeouts(Duration read, Duration write, Duration idle) {
    public static final Timeouts NONE = new Timeouts(Duration.ZERO, Duration.ZERO, Duration.ZERO);

    public Timeouts {
      ConfigValidation.requireNotNegative("http_config.read_timeout", read);
      ConfigValidation.requireNotNegative("http_config.write_timeout", write);
      ConfigValidation.requireNotNegative("http_config.idle_timeout", idle);
    }
  }
}
