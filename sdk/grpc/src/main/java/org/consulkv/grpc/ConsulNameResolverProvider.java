package org.consulkv.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.Status;
import java.net.URI;
import java.net.URLDecoder;
import java.time.Duration;
import java.util.stream.Stream;
import org.consulkv.client.ConsulClient;
import org.consulkv.client.LoadBalancer;
import org.consulkv.client.Services;
import org.jspecify.annotations.Nullable;

/// Resolves `consul-kv:///service?tag=a&tag=b` to the healthy instances with all these tags, and
/// pushes each change to the channel. It needs gRPC 1.63 or later.
///
/// The channel keeps its `defaultServiceConfig`, with its retry policy and timeouts. Calls are
/// balanced round-robin, unless that config or `defaultLoadBalancingPolicy` selects another policy.
/// Only the config can select `pick_first`.
///
/// Threading: thread-safe; the client is guarded by this object's lock.
public final class ConsulNameResolverProvider extends NameResolverProvider {
  private static final String SCHEME = "consul-kv";
  private static final String TAG = "tag=";

  /// Both priorities are below the 5 of DNS, which therefore stays the default scheme.
  private static final int LOADED_PRIORITY = 3;

  private static final int REGISTERED_PRIORITY = 4;

  private final int priority;
  private final Duration emptyGracePeriod;
  private @Nullable ConsulClient client;

  /// Creates the provider that gRPC finds by itself. At its first use, it creates a client with
  /// [ConsulClient#builderFromEnvironment()].
  public ConsulNameResolverProvider() {
    priority = LOADED_PRIORITY;
    emptyGracePeriod = LoadBalancer.Options.DEFAULT.emptyGracePeriod();
    DefaultPolicyProvider.register();
  }

  /// Creates a provider that uses your client, and does not close it. Register it with
  /// `NameResolverRegistry`, where it replaces the other one.
  public ConsulNameResolverProvider(ConsulClient client) {
    this(client, LoadBalancer.Options.DEFAULT.emptyGracePeriod());
  }

  /// Like [#ConsulNameResolverProvider(ConsulClient)], with another grace period than 30 seconds.
  ///
  /// @param emptyGracePeriod how long the former instances get the calls after the last healthy one
  ///   has left; zero to fail calls at once
  /// @throws IllegalArgumentException if the period is negative
  public ConsulNameResolverProvider(ConsulClient client, Duration emptyGracePeriod) {
    if (emptyGracePeriod.isNegative()) {
      throw new IllegalArgumentException("emptyGracePeriod must not be negative");
    }
    this.emptyGracePeriod = emptyGracePeriod;
    priority = REGISTERED_PRIORITY;
    this.client = client;
    DefaultPolicyProvider.register();
  }

  /// Returns null for another scheme.
  ///
  /// @throws IllegalArgumentException if the target does not have the form above
  /// @throws IllegalStateException if gRPC is too old or incomplete
  @Override
  public @Nullable NameResolver newNameResolver(URI target, NameResolver.Args args) {
    if (!SCHEME.equals(target.getScheme())) {
      return null;
    }
    String query = target.getRawQuery();
    String[] parameters = query == null ? new String[0] : query.split("&", -1);
    if (target.getAuthority() != null
        || !String.valueOf(target.getPath()).matches("/[^/]+")
        || !Stream.of(parameters).allMatch(parameter -> parameter.matches(TAG + ".+"))) {
      throw new IllegalArgumentException(
          "invalid target "
              + target
              + ": write consul-kv:///SERVICE or consul-kv:///SERVICE?tag=TAG");
    }
    String[] tags =
        Stream.of(parameters)
            .map(tag -> URLDecoder.decode(tag.substring(TAG.length()).replace("+", "%2B"), UTF_8))
            .toArray(String[]::new);
    requireLibraries();
    DefaultPolicyProvider.useRoundRobin(args.getSynchronizationContext());
    return new ConsulNameResolver(
        this::services, target.getPath().substring(1), tags, emptyGracePeriod, args);
  }

  /// Fails while the channel is built. An error in its synchronization context would be a panic.
  private static void requireLibraries() {
    boolean isRecent =
        Stream.of(io.grpc.LoadBalancer.class.getMethods())
            .filter(method -> method.getName().equals("acceptResolvedAddresses"))
            .anyMatch(method -> method.getReturnType() == Status.class);
    if (!isRecent) {
      throw new IllegalStateException("consul-kv-grpc needs io.grpc:grpc-api 1.63 or later");
    }
  }

  @Override
  public String getDefaultScheme() {
    return SCHEME;
  }

  @Override
  protected boolean isAvailable() {
    return true;
  }

  @Override
  protected int priority() {
    return priority;
  }

  private synchronized Services services() {
    if (client == null) {
      client = ConsulClient.builderFromEnvironment().build();
    }
    return client.services();
  }
}
