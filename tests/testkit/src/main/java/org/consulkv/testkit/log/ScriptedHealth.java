package org.consulkv.testkit.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consulkv.ports.LogHealth;
import org.consulkv.ports.ServerCondition;
import org.consulkv.ports.Startup;

/// Conditions that a test sets.
///
/// Threading: set by the thread of the test, and read by any.
public final class ScriptedHealth implements LogHealth {
  private final Map<String, ServerCondition> peers = new ConcurrentHashMap<>();
  private final List<Consumer<ServerCondition>> listeners = new ArrayList<>();
  private volatile ServerCondition own = ServerCondition.HEALTHY;
  private volatile Startup startup = Startup.CONFIRMED;

  public void set(ServerCondition condition) {
    own = condition;
    listeners.forEach(listener -> listener.accept(condition));
  }

  public void set(Startup progress) {
    startup = progress;
  }

  @Override
  public Startup startup() {
    return startup;
  }

  public void setPeer(String id, ServerCondition condition) {
    peers.put(id, condition);
  }

  @Override
  public ServerCondition condition() {
    return own;
  }

  @Override
  public Map<String, ServerCondition> peers() {
    return Map.copyOf(peers);
  }

  @Override
  public void onChange(Consumer<ServerCondition> listener) {
    listeners.add(listener);
    if (!own.isHealthy()) {
      listener.accept(own);
    }
  }

  @Override
  public void diverged(String detail) {
    set(new ServerCondition(ServerCondition.Cause.DIVERGED_STATE, detail));
  }
}
