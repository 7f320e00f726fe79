package org.consulkv.state.configentry;

import static org.consulkv.state.configentry.ConfigEntry.INGRESS_GATEWAY;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.consulkv.state.configentry.ConfigOutcome.Conflict;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// Checks that the services of an ingress gateway's listener have the listener's protocol.
record GatewayProtocolValidator(ConfigLookup entries) {

  /// Returns the error in any gateway's entry; empty if there is none.
  Optional<Conflict> validate() {
    for (ConfigEntry gateway : entries.all(INGRESS_GATEWAY)) {
      for (Fields listener : gateway.data().objects("Listeners")) {
        for (Fields service : listener.objects("Services")) {
          String name = service.text("Name");
          String protocol = name.equals("*") ? "" : entries.protocol(name);
          if (!protocol.isEmpty() && !protocol.equals(listener.text("Protocol"))) {
            String message =
                String.format(
                    Locale.ROOT,
                    "service \"%s\" has protocol \"%s\", which is incompatible with listener"
                        + " protocol \"%s\"",
                    name,
                    protocol,
                    listener.text("Protocol"));
            return Optional.of(new Conflict(message, List.of(name)));
          }
        }
      }
    }
    return Optional.empty();
  }
}
