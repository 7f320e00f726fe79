package org.consulkv.server.discovery.removal;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.discovery.removal.RemovalBrake.Hold;
import org.consulkv.server.discovery.removal.RemovalBrake.Kind;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.format.json.JsonMapping;

/// Asks the leader which automatic removals have to wait.
public final class RemovalOperations {
  private RemovalOperations() {}

  /// The services whose overdue instances an agent must keep.
  ///
  /// @param maxHold the agent deregisters an instance nevertheless when it is overdue by this much
  public record Held(List<String> services, Duration maxHold) {
    public static final Held NONE = new Held(List.of(), Duration.ZERO);
    private static final Duration UNLIMITED = Duration.ofNanos(Long.MAX_VALUE);

    public Held {
      services = List.copyOf(services);
    }

    private static Held of(List<String> services, Duration maxHold) {
      return services.isEmpty() ? NONE : new Held(services, maxHold);
    }
  }

  /// Returns those of the services whose overdue instances an agent must keep for now.
  ///
  /// It needs no permission, because an agent without a token deregisters too. So a call must never
  /// shorten the hold of another agent: each agent measures `max_hold` itself. For a service that
  /// the caller may not read, the answer is whether the brake holds any instances.
  public record HeldServices(List<String> services) implements Action<Held> {
    /// An agent asks before it removes a dead instance.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    public static final int MAX_SERVICES = 32;

    @Override
    public boolean isQuery() {
      return true;
    }

    @Override
    public Placement placement() {
      return Placement.LEADER;
    }

    @Override
    public void validate() {
      if (services.size() > MAX_SERVICES) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST, "a call may name at most " + MAX_SERVICES + " services");
      }
    }

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Held> run(Context context) {
      Removals removals = context.capability(Removals.class);
      if (removals.grace().isRunning()) {
        return completedFuture(Held.of(services, Held.UNLIMITED));
      }
      List<String> held =
          services.stream().filter(it -> removals.brake().holdBack(Kind.INSTANCES, it)).toList();
      Predicate<String> hidden = it -> !context.caller().has(AgentPermissions.toReadService(it));
      boolean holdsHidden =
          services.stream().anyMatch(hidden) && removals.brake().holdsAny(Kind.INSTANCES);
      List<String> kept =
          services.stream()
              .filter(it -> hidden.test(it) ? holdsHidden : held.contains(it))
              .toList();
      return completedFuture(Held.of(kept, removals.brake().settings().maxHold()));
    }
  }

  /// The state of the brake.
  ///
  /// @param holds those that the caller may read, up to a limit
  /// @param truncated whether there are more
  public record Report(boolean enabled, List<Hold> holds, boolean truncated) {
    private static final JsonMapping<Hold> HOLD =
        JsonMapping.of(Hold.class)
            .computed("Kind", TEXT, it -> it.kind().word())
            .field("Name", "group.name")
            .field("Failing", "group.failing")
            .field("Total", "group.total")
            .field("Since")
            .field("Recovering");

    public static final JsonMapping<Report> JSON =
        JsonMapping.of(Report.class)
            .field("Enabled")
            .field("Holds", HOLD.list())
            .field("Truncated");
  }

  /// Reports the holds that the caller may read.
  public record Status() implements Action<Report> {
    private static final int MAX_HOLDS_PER_KIND = 100;

    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<Report> run(Context context) {
      Removals removals = context.capability(Removals.class);
      List<Hold> shown = new ArrayList<>();
      boolean truncated = false;
      for (Kind kind : Kind.values()) {
        List<Hold> readable =
            removals.holds(kind).stream()
                .filter(hold -> mayRead(context.caller(), hold))
                .limit(MAX_HOLDS_PER_KIND + 1)
                .toList();
        truncated |= readable.size() > MAX_HOLDS_PER_KIND;
        shown.addAll(readable.subList(0, Math.min(readable.size(), MAX_HOLDS_PER_KIND)));
      }
      return completedFuture(new Report(removals.brake().settings().isOn(), shown, truncated));
    }

    private static boolean mayRead(Caller caller, Hold hold) {
      String name = hold.group().name();
      if (name.equals(RemovalBrake.ALL)) {
        return caller.has(Permission.OPERATOR_READ);
      }
      Resource resource = hold.kind() == Kind.KEYS ? Resource.KEY : Resource.SERVICE;
      return caller.has(Permission.of(resource, Access.READ, name));
    }
  }
}
