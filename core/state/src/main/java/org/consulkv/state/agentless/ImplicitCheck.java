package org.consulkv.state.agentless;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.net.AddressFormat;
import org.consulkv.state.agentless.AgentlessCheck.Definition;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding.OwnCheck;

/// Defines the check that the leader gives an agentless instance while it has none of its own. It
/// starts as passing, and is stored like any other, so it needs no new version of the state.
public final class ImplicitCheck {
  /// Starts the ID of each.
  public static final String PREFIX = "_implicit:";

  /// The output of one that cannot probe, after its grace period.
  public static final String UNCHECKED =
      "The instance has no health check. Register it with a TTL check and send heartbeats, or with"
          + " an agent on its machine. Or let the servers probe it: that needs a port, and an"
          + " Address that is not loopback. Register it from that address, or with node:write on "
          + AgentlessNode.NAME;

  private static final String INTERVAL = "5s";
  private static final String TIMEOUT = "3s";

  /// Lets a program register its check in a second call, also across an election.
  private static final Duration GRACE = Duration.ofSeconds(30);

  private ImplicitCheck() {}

  public static boolean hasId(String checkId) {
    return FoldedName.fold(checkId).startsWith(PREFIX);
  }

  /// Returns a TCP check of the address and port; empty if the servers cannot probe those.
  public static Optional<Definition> probe(Service instance) {
    String target = AddressFormat.hostPort(instance.address(), instance.port());
    if (!ProbeTarget.isAddress(target) || ProbeTarget.isLocal(target)) {
      return Optional.empty();
    }
    String json =
        String.format(
            Locale.ROOT,
            "{\"TCP\":\"%s\",\"Interval\":\"%s\",\"Timeout\":\"%s\",\"Status\":\"passing\"}",
            target,
            INTERVAL,
            TIMEOUT);
    var own =
        new OwnCheck(
            OwnCheck.SERVERS, "tcp", target, Bytes.utf8(json), Duration.ZERO, Check.PASSING);
    return Optional.of(define(instance, "Implicit TCP check", INTERVAL, TIMEOUT, own));
  }

  /// Returns a check that only expires.
  public static Definition grace(Service instance) {
    Bytes json = Bytes.utf8("{\"TTL\":\"" + GRACE.toSeconds() + "s\"}");
    var own = new OwnCheck(OwnCheck.SERVERS, "ttl", "", json, GRACE, Check.PASSING);
    return define(instance, "Missing health check", "", "", own);
  }

  private static Definition define(
      Service instance, String name, String interval, String timeout, OwnCheck own) {
    String id = PREFIX + instance.id();
    if (FoldedName.problem("CheckID", id).isPresent()) { // too long
      id = PREFIX + UUID.nameUUIDFromBytes(FoldedName.fold(instance.id()).getBytes(UTF_8));
    }
    String notes = "Applies until the instance has a health check of its own.";
    return new Definition(id, name, notes, instance.id(), interval, timeout, own, Duration.ZERO, 0);
  }
}
