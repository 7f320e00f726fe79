package org.consulkv.faults.discovery;

import java.time.Duration;
import org.consulkv.client.ConsulException;
import org.consulkv.client.Registration;
import org.consulkv.client.ServiceInstance;
import org.consulkv.client.Services;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;
import org.jspecify.annotations.Nullable;

/// One run of a program that registers itself with the Java client. The checker sends no request
/// for it, so the client alone has to survive the faults.
///
/// Threading: one thread controls it; the client's thread reads its health.
final class JavaProgram implements AutoCloseable {
  private static final Duration TTL = Duration.ofSeconds(8);

  private final JavaClient client;
  private @Nullable Registration registration;
  private volatile boolean hung;
  private volatile boolean draining;

  JavaProgram(JavaClient client) {
    this.client = client;
  }

  /// Returns when the instance is registered. Another datacenter may not know a new token yet.
  void register(ServiceInstance instance, boolean agentless) {
    Services services = client.consul().services();
    var options =
        Registration.Options.DEFAULT
            .withTtl(TTL)
            .withDrain(Duration.ZERO)
            .withHealth(this::isHealthy);
    var refusal = new StringBuilder();
    Await.until(
        TimeLimits.HANG,
        () -> {
          try {
            if (registration == null) {
              registration =
                  agentless
                      ? services.registerAgentless(instance, options)
                      : services.register(instance, options);
            }
            return registration.isRegistered();
          } catch (ConsulException e) {
            refusal.replace(0, refusal.length(), e.toString());
            return false;
          }
        },
        () -> instance.id() + " is registered: " + refusal + "; " + client.lastError());
  }

  private boolean isHealthy() {
    if (hung) {
      throw new IllegalStateException("the program hangs, and sends no heartbeat");
    }
    return !draining;
  }

  void setHung(boolean value) {
    hung = value;
    update();
  }

  void setDraining(boolean value) {
    draining = value;
    update();
  }

  private void update() {
    if (registration != null) {
      registration.update();
    }
  }

  void useToken(String secret) {
    client.useToken(secret);
  }

  /// Continues beside a successor until it learns of that, and then deregisters.
  void overlapWithSuccessor() {
    if (registration != null) {
      setHung(false);
      Await.until(
          TimeLimits.HANG,
          registration::isReplaced,
          () -> "the former program learns that it was replaced: " + client.lastError());
    }
    deregister();
  }

  void deregister() {
    if (registration != null) {
      registration.close();
    }
    close();
  }

  /// Kills it.
  @Override
  public void close() {
    registration = null;
    client.close();
  }
}
