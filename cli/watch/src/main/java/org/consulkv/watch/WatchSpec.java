package org.consulkv.watch;

import java.util.List;

/// The type and parameters of a watch, from flags or an agent's configuration. An empty string
/// means "not set".
public record WatchSpec(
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
    boolean recoveries) {

  public WatchSpec {
    tags = List.copyOf(tags);
  }
}
