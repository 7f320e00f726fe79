package org.consulkv.supervisor;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.base.text.Quoting;
import org.consulkv.net.AddressFormat;
import org.consulkv.process.ChildProcess;
import org.consulkv.process.Output;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.presence.ServiceRegistration;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.rollout.Instance;
import org.jspecify.annotations.Nullable;

/// Makes the registration of an instance follow the life of its program: critical while that
/// starts, passing once it is ready, and in the end either removed, or critical with a reason. If a
/// later process registers the ID, the program runs on, and the instance is left alone.
///
/// Threading: confined to the command's thread. Another one waits for the port, and then keeps the
/// presence. A third checks the address once, and a fourth follows the port.
public final class SupervisedService implements AutoCloseable {

  private static final Duration PORT_POLL = Duration.ofMillis(50);
  private static final Duration PORT_NOTICE = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofMillis(500);
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(2);

  private final ServiceRegistration registration;
  private final Transport client;
  private final String agentHost;
  private final Output output;
  private final Duration period;

  /// Whether the agent knows that the program is starting.
  private volatile boolean announced;

  /// The output of the check until the port is open.
  private volatile String progress = StartingOutput.TEXT;

  public SupervisedService(
      ServiceRegistration registration,
      Transport client,
      String agentHost,
      Duration ttl,
      Output output) {
    this.registration = registration;
    this.client = client;
    this.agentHost = agentHost;
    this.output = output;
    period = ttl.dividedBy(3);
  }

  /// Registers the instance as critical. An agent or cluster that is down or busy does not keep the
  /// program from starting, because all may be starting at the same time.
  ///
  /// @throws ClientError for a mistake of the user
  public void register() {
    ClientError error = announce();
    if (error != null && isDenial(error) && canResolveTokens()) {
      error = announce(); // the servers may have returned only just now
      if (error != null && isDenial(error)) {
        throw error;
      }
    }
    if (error != null && isMistake(error)) {
      throw error;
    } else if (error != null) {
      output.error("Registration failed, will retry: " + error.text());
    }
  }

  /// Returns the error, if it has failed.
  private @Nullable ClientError announce() {
    try {
      registration.keepCritical(progress);
    } catch (ClientError e) {
      if (!registration.isReplaced()) {
        return e;
      }
    }
    announced = true;
    return null;
  }

  private static boolean isDenial(ClientError error) {
    return error.status() == 403 && error.kind() != FailureKind.UNVERIFIED_TOKEN;
  }

  /// A denial may be due to an outage of Consul's servers. An unknown check means that the instance
  /// was removed right after its registration.
  private static boolean isMistake(ClientError error) {
    return error.status() > 0
        && error.status() != 403
        && !error.kind().isOutage()
        && error.kind() != FailureKind.NOT_FOUND;
  }

  /// Without a server, HashiCorp Consul refuses a valid token just like an unknown one. In a
  /// secondary datacenter, that server may be one of the primary.
  private boolean canResolveTokens() {
    Transport lookups = client.forHints().withTimeout(LOOKUP_TIMEOUT);
    try (Response leader = lookups.get("/v1/status/leader").sendOk();
        Response token = lookups.get("/v1/acl/token/self").send()) {
      return !leader.text().strip().equals("\"\"") && token.status() < 500;
    } catch (ClientError e) {
      return !e.isTransient() && !e.isRefusal();
    }
  }

  /// Starts the heartbeats in the background, as soon as the port accepts connections.
  ///
  /// @param port null to start them at once
  /// @param program returns the process of the last start, on any thread
  /// @param ended completes when the program has ended
  /// @param grace the time after which a closed port is a failure
  public void passWhenReady(
      @Nullable ServicePort port, Supplier<ChildProcess> program, Future<?> ended, Duration grace) {
    Thread.ofPlatform()
        .name("presence")
        .daemon()
        .start(() -> {
          if (port == null || await(port, ended, grace)) {
            if (port != null) {
              Thread.ofPlatform().name("address").daemon().start(() -> warnAboutAddress(port));
              Thread.ofPlatform().name("port").daemon().start(() -> follow(port, program, ended));
            }
            registration.heartbeats().run(Duration.ZERO);
          }
        });
  }

  /// Keeps the instance critical while the program runs without its port.
  private void follow(ServicePort port, Supplier<ChildProcess> program, Future<?> ended) {
    PortState state = PortState.LISTENING;
    ChildProcess child = program.get();
    try {
      while (!ended.isDone() && !registration.isReplaced()) {
        client.clock().pause(state.pause());
        ChildProcess current = program.get();
        PortState next = state.next(port.probe(), child.isEnding());
        if ((next == PortState.CLOSED) != (state == PortState.CLOSED) && !ended.isDone()) {
          report(next == PortState.CLOSED ? notListening(port) : "");
        }
        state = next;
        child = current;
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void report(String problem) {
    output.error(problem.isEmpty() ? "The program listens again" : problem);
    try {
      registration.setProblem(problem);
    } catch (ClientError e) {
      output.error("Error reporting that, will retry: " + e.text());
    }
  }

  private static String notListening(ServicePort port) {
    return "The program does not listen on " + port.text();
  }

  /// The heartbeats of an agentless instance pass whatever its address is, so no check would show a
  /// wrong one. It is only a warning, because NAT may keep a machine from reaching its own address.
  private void warnAboutAddress(ServicePort port) {
    String address;
    try {
      address = registration.agentlessAddress().orElse("");
    } catch (ClientError _) {
      return; // the heartbeats report what keeps the instance from being registered
    }
    if (!address.isEmpty()) {
      port.addressProblem(address, agentHost)
          .ifPresent(problem ->
              output.error(
                  "Warning: the instance is registered at "
                      + Quoting.printable(AddressFormat.hostPort(address, port.number()))
                      + ", but "
                      + problem));
    }
  }

  /// Meanwhile repeats a registration that has failed, because an agent that starts later restores
  /// the status that the former process has left. It renews the TTL, which so expires only if this
  /// command dies.
  ///
  /// @return false if the program has ended
  private boolean await(ServicePort port, Future<?> ended, Duration grace) {
    ClientClock clock = client.clock();
    long startNanos = clock.nanos();
    long renewedNanos = startNanos;
    boolean noticed = false;
    while (!ended.isDone()) {
      if (port.isOpen()) {
        return true;
      }
      if (!noticed && clock.nanos() - startNanos > PORT_NOTICE.toNanos()) {
        noticed = true;
        output.error(
            "The instance stays critical until the program listens on TCP "
                + port.text()
                + ". If it never does, correct -port or give -await-port=false");
      }
      if (clock.nanos() - renewedNanos > period.toNanos()) {
        renewedNanos = clock.nanos();
        if (renewedNanos - startNanos > grace.toNanos()) {
          progress = notListening(port);
        }
        announced = false;
      }
      ClientError error = announced ? null : announce();
      try {
        clock.pause(error == null ? PORT_POLL : Retries.pauseAfter(clock, RETRY, error));
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        break;
      }
    }
    return false;
  }

  /// Removes the instance, and returns whether that has succeeded. It may be repeated.
  ///
  /// An operator's maintenance mode would go with the instance, and the next process would get
  /// traffic. Such an instance stays registered, and critical.
  public boolean leave() {
    if (isInMaintenance()) {
      output.error("The instance stays registered, because it is in maintenance mode");
      return end(
          () -> registration.reportFailure("The program was stopped"),
          "Error reporting the end of the program: ");
    }
    return end(registration::deregister, "Error deregistering service: ");
  }

  private boolean isInMaintenance() {
    try {
      return !registration.isReplaced()
          && registration.checks(client.forHints().withTimeout(LOOKUP_TIMEOUT)).stream()
              .anyMatch(it -> Instance.isMaintenance(it) && !Instance.isRestart(it));
    } catch (ClientError _) {
      return false; // the deregistration reports an outage
    }
  }

  /// Leaves the instance critical, with the reason as the output of its check.
  public void fail(String reason) {
    end(() -> registration.reportFailure(reason), "Error reporting the end of the program: ");
  }

  private boolean end(Runnable lastRequest, String failure) {
    try {
      lastRequest.run();
    } catch (ClientError e) {
      if (!registration.isReplaced()) {
        output.error(failure + e.text());
        return false;
      }
    }
    return true;
  }

  @Override
  public void close() {
    registration.heartbeats().close();
  }
}
