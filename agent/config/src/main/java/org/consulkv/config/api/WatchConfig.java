package org.consulkv.config.api;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/// One entry of `watches`. An empty string means "not set".
///
/// @param tags for the type `service`: instances must have all of these tags
/// @param changes for `keyprefix` and `service`: whether the handler receives single changes
/// @param handler what to run for every change
public record WatchConfig(
    String type,
    String key,
    String prefix,
    String service,
    String serviceId,
    List<String> tags,
    boolean passingOnly,
    String state,
    String name,
    String filter,
    String node,
    boolean failuresOnly,
    String token,
    String tokenFile,
    String datacenter,
    boolean stale,
    boolean changes,
    Handler handler) {
  public WatchConfig {
    tags = List.copyOf(tags);
  }

  /// The action to run for every change.
  public sealed interface Handler {

    /// A program with its arguments.
    record Script(List<String> command) implements Handler {
      public Script {
        command = List.copyOf(command);
      }
    }

    /// An HTTP request.
    ///
    /// @param path the complete URL
    record Http(
        String path,
        String method,
        Duration timeout,
        Map<String, List<String>> headers,
        boolean tlsSkipVerify)
        implements Handler {
      public Http {
        headers = Map.copyOf(headers);
      }
    }
  }
}
