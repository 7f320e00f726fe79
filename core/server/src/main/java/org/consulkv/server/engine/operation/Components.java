package org.consulkv.server.engine.operation;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// The parts of a server that operations use, by type. The server installs them when it starts, so
/// that an operation depends on its own capability and not on the assembly of all.
///
/// Threading: thread-safe.
public final class Components {
  private final Map<Class<?>, Object> byType = new ConcurrentHashMap<>();

  /// @throws IllegalStateException if the type is installed already
  public <T> void install(Class<T> type, T component) {
    if (byType.putIfAbsent(type, component) != null) {
      throw new IllegalStateException("component is installed twice: " + type.getName());
    }
  }

  <T> T get(Class<T> type) {
    Object component = byType.get(type);
    if (component == null) {
      throw new IllegalStateException("component is not installed: " + type.getName());
    }
    return type.cast(component);
  }
}
