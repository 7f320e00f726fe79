package org.consulkv.mesh.configentry;

import static org.consulkv.state.configentry.ConfigEntry.SERVICE_DEFAULTS;
import static org.consulkv.state.configentry.ConfigEntry.SERVICE_RESOLVER;

import java.util.Optional;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.Quoting;
import org.consulkv.state.StateView;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.radix.WatchSet;

/// Checks the resolvers of services with `ExternalSNI`. Such a service has a single destination, so
/// it cannot have subsets, failover or a redirect to another datacenter.
///
/// The leader checks this before it proposes an entry, because another rule in apply would need a
/// new state version. Two concurrent writes can therefore both pass.
final class ExternalServices {
  private ExternalServices() {}

  /// Returns the error of writing an entry, with Consul's message; empty if there is none.
  static Optional<String> problem(StateView state, ConfigEntry written) {
    if (!written.kind().equals(SERVICE_DEFAULTS) && !written.kind().equals(SERVICE_RESOLVER)) {
      return Optional.empty();
    }
    if (after(state, written, SERVICE_DEFAULTS).text("ExternalSNI").isEmpty()) {
      return Optional.empty();
    }
    return forbidden(written.name(), after(state, written, SERVICE_RESOLVER))
        .map(what ->
            "service "
                + Quoting.go(written.name())
                + " has an external SNI set; cannot define "
                + what
                + " for external services");
  }

  private static Optional<String> forbidden(String service, Fields resolver) {
    Fields redirect = resolver.object("Redirect");
    if (!redirect.fields().isEmpty()) {
      // After a redirect to another service, only that service's entries apply.
      String target = redirect.text("Service");
      return target.isEmpty() || FoldedName.same(target, service)
          ? Optional.of("redirects")
          : Optional.empty();
    }
    if (!resolver.object("Subsets").fields().isEmpty()) {
      return Optional.of("subsets");
    }
    return resolver.object("Failover").fields().isEmpty()
        ? Optional.empty()
        : Optional.of("failover");
  }

  /// The service's entry of a kind after the write.
  private static Fields after(StateView state, ConfigEntry written, String kind) {
    return written.kind().equals(kind)
        ? written.data()
        : ConfigQueries.get(state, WatchSet.NONE, kind, written.name())
            .value()
            .map(ConfigEntry::data)
            .orElse(Fields.NONE);
  }
}
