package org.consulkv.grpc;

import io.grpc.Attributes;
import io.grpc.LoadBalancer;
import io.grpc.LoadBalancerProvider;
import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.SynchronizationContext;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/// Makes round-robin the default policy of the channels that our resolver serves, and makes gRPC's
/// two standard policies forget their addresses when the last instance has left.
///
/// A resolver can select a policy only through a service config. That replaces the channel's own
/// config as a whole, including its retry policy, and no API lets the resolver read it. Without a
/// config, the channel asks the registry for `pick_first`, and sends all calls to one instance.
///
/// So this provider takes that name in the registry. Any other channel gets the very balancer that
/// it would have got from the provider before it. A second instance takes the name `round_robin`.
///
/// Threading: thread-safe; the lock of the class guards the registration.
final class DefaultPolicyProvider extends LoadBalancerProvider {
  static final String NAME = "pick_first";
  static final String ROUND_ROBIN = "round_robin";

  /// Our channels, each identified by its synchronization context.
  private static final Set<SynchronizationContext> CHANNELS =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  /// Marks what round-robin passes on to its children, which may come from the registry too.
  private static final Attributes.Key<Boolean> BALANCED = Attributes.Key.create("consul-kv");

  private final LoadBalancerProvider replaced;
  private final LoadBalancerProvider roundRobin;

  private DefaultPolicyProvider(LoadBalancerProvider replaced, LoadBalancerProvider roundRobin) {
    this.replaced = replaced;
    this.roundRobin = roundRobin;
  }

  /// Registers this provider, unless gRPC lacks one of the two policies. It must happen before a
  /// channel is built, because a channel looks up its default policy before it creates its
  /// resolver.
  static synchronized void register() {
    LoadBalancerRegistry registry = LoadBalancerRegistry.getDefaultRegistry();
    LoadBalancerProvider pickFirst = registry.getProvider(NAME);
    LoadBalancerProvider roundRobin = registry.getProvider(ROUND_ROBIN);
    if (pickFirst != null && roundRobin != null && !(pickFirst instanceof DefaultPolicyProvider)) {
      registry.register(new DefaultPolicyProvider(pickFirst, roundRobin));
      registry.register(new DefaultPolicyProvider(roundRobin, roundRobin));
    }
  }

  /// Adds a channel that has no balancer yet.
  ///
  /// @throws IllegalStateException if gRPC lacks round-robin
  static void useRoundRobin(SynchronizationContext channel) {
    if (LoadBalancerRegistry.getDefaultRegistry().getProvider(ROUND_ROBIN) == null) {
      throw new IllegalStateException("consul-kv-grpc needs io.grpc:grpc-util 1.63 or later");
    }
    CHANNELS.add(channel);
  }

  @Override
  public LoadBalancer newLoadBalancer(LoadBalancer.Helper helper) {
    return CHANNELS.contains(helper.getSynchronizationContext())
        ? new Balancer(helper)
        : replaced.newLoadBalancer(helper);
  }

  @Override
  public NameResolver.ConfigOrError parseLoadBalancingPolicyConfig(Map<String, ?> config) {
    return replaced.parseLoadBalancingPolicyConfig(config);
  }

  @Override
  public String getPolicyName() {
    return replaced.getPolicyName();
  }

  @Override
  public int getPriority() {
    return replaced.getPriority() + 1;
  }

  @Override
  public boolean isAvailable() {
    return true;
  }

  /// Balances round-robin, unless a service config asks for `pick_first`: only then does the policy
  /// have a configuration.
  ///
  /// Threading: confined to the channel's synchronization context.
  private final class Balancer extends LoadBalancer {
    private final Helper helper;
    private boolean isRoundRobin;
    private LoadBalancer delegate;

    Balancer(Helper helper) {
      this.helper = helper;
      delegate = replaced.newLoadBalancer(helper);
    }

    @Override
    public Status acceptResolvedAddresses(ResolvedAddresses resolved) {
      boolean isDefault =
          resolved.getLoadBalancingPolicyConfig() == null
              && resolved.getAttributes().get(BALANCED) == null;
      // A policy refuses an empty list, and keeps calling its former addresses. A new one has none.
      if (isDefault != isRoundRobin || resolved.getAddresses().isEmpty()) {
        isRoundRobin = isDefault;
        delegate.shutdown();
        delegate = (isDefault ? roundRobin : replaced).newLoadBalancer(helper);
      }
      Attributes marked = resolved.getAttributes().toBuilder().set(BALANCED, true).build();
      return delegate.acceptResolvedAddresses(resolved.toBuilder().setAttributes(marked).build());
    }

    @Override
    public void handleNameResolutionError(Status error) {
      delegate.handleNameResolutionError(error);
    }

    @Override
    public void requestConnection() {
      delegate.requestConnection();
    }

    @Override
    public void shutdown() {
      delegate.shutdown();
    }
  }
}
