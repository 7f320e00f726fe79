package org.consulkv.grpc;

import static java.util.Objects.requireNonNull;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.consulkv.client.ServiceInstance;
import org.consulkv.client.Services;
import org.consulkv.client.Watch;
import org.jspecify.annotations.Nullable;

/// Passes a watch of one service on to a channel. Once the watch has started, it reconnects by
/// itself and the channel keeps the last addresses, so gRPC's requests to refresh only look up host
/// names again.
///
/// Threading: gRPC calls it in the channel's synchronization context, which must not block.
/// Starting and closing the watch block, and run on the channel's offload executor. Each of these
/// two writes its volatile field before it reads that of the other, so one of them closes the
/// watch.
final class ConsulNameResolver extends NameResolver {
  /// The backoff of gRPC grows to two minutes, in which all calls would fail.
  private static final long RETRY_MILLIS = 1000;

  private final Supplier<Services> services;
  private final String service;
  private final String[] tags;
  private final Duration emptyGracePeriod;
  private final Args args;
  private final SynchronizationContext context;
  private final Executor offload;
  private volatile @Nullable Watch watch;
  private volatile boolean closed;
  private Runnable lastReport = () -> {}; // guarded by this object's lock
  private boolean hadAddresses; // confined to the context

  ConsulNameResolver(
      Supplier<Services> services,
      String service,
      String[] tags,
      Duration emptyGracePeriod,
      Args args) {
    this.services = services;
    this.service = service;
    this.tags = tags;
    this.emptyGracePeriod = emptyGracePeriod;
    this.args = args;
    context = args.getSynchronizationContext();
    offload = requireNonNull(args.getOffloadExecutor(), "the channel has no offload executor");
  }

  @Override
  public String getServiceAuthority() {
    return service;
  }

  @Override
  public void start(Listener2 listener) {
    offload.execute(() -> startWatch(listener));
  }

  @Override
  public void refresh() {
    offload.execute(() -> {
      synchronized (this) {
        lastReport.run();
      }
    });
  }

  @Override
  public void shutdown() {
    closed = true;
    Watch started = watch;
    if (started != null) {
      offload.execute(started::close);
    }
  }

  private void startWatch(Listener2 listener) {
    try {
      Watch started =
          services
              .get()
              .watchCandidates(
                  service, emptyGracePeriod, healthy -> report(listener, healthy), tags);
      watch = started;
      if (closed) {
        started.close();
      }
    } catch (RuntimeException | LinkageError e) {
      inContext(() -> {
        String problem = "cannot look up the service " + service + ": " + e.getMessage();
        listener.onError(Status.UNAVAILABLE.withDescription(problem).withCause(e));
        context.schedule(
            () -> inContext(() -> start(listener)),
            ThreadLocalRandom.current().nextLong(RETRY_MILLIS, 3 * RETRY_MILLIS / 2),
            TimeUnit.MILLISECONDS,
            args.getScheduledExecutorService());
      });
    }
  }

  private synchronized void report(Listener2 listener, List<ServiceInstance> healthy) {
    lastReport = healthy.isEmpty() ? () -> {} : () -> report(listener, healthy);
    // Outside the context, because a host name is looked up in DNS.
    List<EquivalentAddressGroup> addresses =
        healthy.stream()
            .map(it -> new EquivalentAddressGroup(new InetSocketAddress(it.host(), it.port())))
            .distinct()
            .toList();
    inContext(() -> {
      if (!addresses.isEmpty()) {
        listener.onResult(result(addresses).build());
      } else {
        if (hadAddresses) {
          dropAddresses(listener);
        }
        String tagged = tags.length == 0 ? "" : " with the tags " + List.of(tags);
        listener.onError(
            Status.UNAVAILABLE.withDescription(
                "the service " + service + " has no healthy instance" + tagged));
      }
      hadAddresses = !addresses.isEmpty();
    });
  }

  /// After an error, a policy keeps calling its former addresses. A new one has none, and the
  /// channel creates one whenever the name of the policy changes. The last result restores the
  /// channel's own service config. A channel with `disableServiceConfigLookUp()` ignores these
  /// configs, and depends on [DefaultPolicyProvider] instead.
  private void dropAddresses(Listener2 listener) {
    for (String policy : List.of(DefaultPolicyProvider.ROUND_ROBIN, DefaultPolicyProvider.NAME)) {
      Map<String, ?> config = Map.of("loadBalancingConfig", List.of(Map.of(policy, Map.of())));
      ConfigOrError parsed = args.getServiceConfigParser().parseServiceConfig(config);
      listener.onResult(result(List.of()).setServiceConfig(parsed).build());
    }
    listener.onResult(result(List.of()).build());
  }

  /// Has no service config, which would replace that of the channel as a whole.
  @SuppressWarnings("deprecation") // its successor is newer than gRPC 1.63
  private static ResolutionResult.Builder result(List<EquivalentAddressGroup> addresses) {
    return ResolutionResult.newBuilder().setAddresses(addresses);
  }

  /// Runs an action in the synchronization context, unless the resolver is shut down by then.
  private void inContext(Runnable action) {
    context.execute(() -> {
      if (!closed) {
        action.run();
      }
    });
  }
}
