package org.consulkv.server.cluster.activity;

import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TIME;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.keyvalue.kv.KvPermissions;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.outage.FairSelection;
import org.consulkv.state.outage.Outage;
import org.consulkv.state.outage.Outages;

/// Lists and dismisses [outages][Outage].
public final class OutageOperations {
  /// The most outages of one report.
  private static final int MAX_LISTED = 1000;

  private static final JsonMapping<Outage> OUTAGE =
      JsonMapping.of(Outage.class)
          .computed("Kind", TEXT, it -> it.isOfKey() ? "key" : "service")
          .field("ServiceName", "removal.transition.subject.service")
          .field("ServiceID", "removal.transition.subject.serviceId")
          .computed("Key", TEXT, it -> it.subject().key().toUtf8())
          .field("Node", "removal.transition.subject.node")
          .field("Reason", "removal.transition.reason")
          .computed("Since", TIME, it -> Instant.ofEpochMilli(it.removal().timeMillis()))
          .computed("Until", TIME, it -> Instant.ofEpochMilli(it.endMillis()));

  private OutageOperations() {}

  /// @param isEnabled false without the activity log
  /// @param omitted the number of further outages that the caller may see
  public record Report(boolean isEnabled, List<Outage> outages, int omitted) {
    public static final JsonMapping<Report> JSON =
        JsonMapping.of(Report.class)
            .field("Enabled", "isEnabled")
            .field("Outages", OUTAGE.list())
            .field("Omitted");

    public Report {
      outages = List.copyOf(outages);
    }

    /// The approximate length of its JSON.
    public long expectedBytes() {
      return 64
          + outages.stream().mapToLong(it -> Activity.bytesOf(it.removal().transition())).sum();
    }
  }

  /// Lists the outages whose row of the activity log the caller may see. It watches nothing,
  /// because an outage also ends with time.
  ///
  /// @param service empty for all services and keys
  public record Present(String service) implements Read<Report> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public ResultFilter<Report> filter() {
      return ResultFilter.whileReading(caller -> ActivityVisibility.seesAll(caller, Access.LIST));
    }

    @Override
    public Indexed<Report> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      if (ActivityVisibility.seesNothing(context.authorizer())) {
        return new Indexed<>(
            state.lastExact().index(), new Report(Outages.areTracked(state), List.of(), 0));
      }
      QueryEvaluator.reportSlow(); // it replays the activity log
      Access toSeeNames = KvPermissions.toSeeNames(context);
      List<Outage> visible = new ArrayList<>();
      for (Outage outage : Outages.of(state, context.clock().now().toEpochMilli()).present()) {
        Activity row =
            ActivityVisibility.restrict(context.authorizer(), outage.removal(), toSeeNames);
        if (row != null
            && (service.isEmpty() || FoldedName.same(service, outage.subject().service()))) {
          visible.add(new Outage(row));
        }
      }
      List<Outage> listed = FairSelection.of(visible, MAX_LISTED);
      return new Indexed<>(
          state.lastExact().index(),
          new Report(Outages.areTracked(state), listed, visible.size() - listed.size()));
    }
  }

  /// Ends the outage of a service or of a key, and returns whether there was one. A later outage of
  /// the same subject is reported again.
  ///
  /// @param service empty for a key
  /// @param key empty for a service
  public record Dismiss(String service, String key) implements Action<Boolean> {
    @Override
    public void validate() {
      if (service.isEmpty() == key.isEmpty()) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST, "Give exactly one of the parameters service and key");
      }
    }

    @Override
    public Permission permission(Context context) {
      return service.isEmpty()
          ? KvPermissions.write(Key.of(key), false)
          : Permission.of(Resource.SERVICE, Access.WRITE, service);
    }

    @Override
    public List<String> resources() {
      return List.of(service.isEmpty() ? "key:" + key : "service:" + service);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return context.caller().has(permission(context)); // a denial does not wait for a leader
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      return CompletableFuture.supplyAsync(() -> find(context), context.scans())
          .thenCompose(found ->
              found.map(it -> store(context, it)).orElse(CompletableFuture.completedFuture(false)));
    }

    private Optional<Outage> find(Context context) {
      Bytes name =
          service.isEmpty() ? Outage.nameOfKey(Bytes.utf8(key)) : Outage.nameOfService(service);
      return Outages.of(context.snapshot(), context.clock().now().toEpochMilli()).present().stream()
          .filter(outage -> outage.name().equals(name))
          .findFirst();
    }

    private static CompletableFuture<Boolean> store(Context context, Outage outage) {
      return context
          .propose(new ActivityCommand.Dismiss(outage.removal()))
          .thenApply(outcome -> {
            if (outcome instanceof Outcome.Failed failed) {
              throw new ApiException(ErrorKind.REFUSED, failed.message());
            }
            return true;
          });
    }
  }
}
