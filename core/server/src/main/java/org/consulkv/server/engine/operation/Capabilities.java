package org.consulkv.server.engine.operation;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.server.engine.error.UnusableStateException;

/// The objects of a server that its operations need besides the engine, such as the sessions or the
/// certificate authority. They are found by their class, because the engine must not depend on the
/// packages of capabilities. The build checks that every class that is looked up is provided.
///
/// The server provides most objects when it is created. Its agent adds those that need other agents
/// while it starts. No object is ever replaced.
///
/// Threading: thread-safe.

public final class Capabilities {
  private final Map<Class<?>, Object> objects = new ConcurrentHashMap<>();

  /// @throws IllegalStateException if the class has an object already
  public <T> Capabilities provide(Class<T> type, T object) {
    if (objects.putIfAbsent(type, object) != null) {
      throw new IllegalStateException("provided twice: " + type.getName());
    }
    return this;
  }

  /// @throws UnusableStateException if the agent has not provided the object yet. Another server
  ///   can answer meanwhile.
  public <T> T get(Class<T> type) {
    Object object = objects.get(type);
    if (object == null) {
      throw new UnusableStateException("this server is still starting");
    }
    return type.cast(object);
  }
}
