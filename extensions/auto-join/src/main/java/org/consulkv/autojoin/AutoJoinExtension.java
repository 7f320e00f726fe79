package org.consulkv.autojoin;

import java.util.Optional;
import org.consulkv.membership.AddressFinder;
import org.consulkv.ports.Clock;
import org.consulkv.runtime.Extension;

/// Lets `retry_join` find agents through Kubernetes, AWS or a command.
public final class AutoJoinExtension implements Extension {
  @Override
  public Optional<AddressFinder> addressFinder(Clock clock) {
    // A lambda, so that an agent with plain addresses loads no other class of this module.
    return Optional.of(entry -> new AddressDiscovery(System.getenv(), clock).addresses(entry));
  }
}
