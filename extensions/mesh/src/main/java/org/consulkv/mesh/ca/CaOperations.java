package org.consulkv.mesh.ca;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Admitted;
import org.consulkv.server.engine.gateway.Gateway;
import org.consulkv.server.engine.gateway.Routed;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.radix.WatchSet;

/// The operations of the certificate authority for services. Its actions run on virtual threads,
/// and fail with the kind `NO_LEADER` if only the leader can do the work.
public final class CaOperations {
  private CaOperations() {}

  /// Completes when the authority exists, which the reads of it need. The leader creates a missing
  /// one.
  public static CompletableFuture<Routed<Boolean>> whenCreated(Gateway gateway, Admitted request) {
    return gateway
        .run(request, new Stored(), QueryOptions.STALE)
        .thenCompose(stored ->
            stored instanceof Routed.Answered(var found, _) && found.value().isEmpty()
                ? gateway
                    .run(request, new GetOrCreate(), QueryOptions.DEFAULT)
                    .thenApply(created -> created.map(_ -> true))
                : CompletableFuture.completedFuture(stored.map(_ -> true)));
  }

  /// A read of what everybody may know.
  public interface PublicRead<T> extends Read<T> {
    @Override
    default Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    default ResultFilter<T> filter() {
      return ResultFilter.none();
    }
  }

  /// The public part of the authority; empty if there is none yet.
  public record Stored() implements PublicRead<Optional<ServiceCa>> {
    @Override
    public Indexed<Optional<ServiceCa>> evaluate(ReadContext context) {
      return ServiceCaTable.get(context.snapshot(), context.watches())
          .map(found -> found.map(ServiceCa::publicPart));
    }
  }

  /// As [GetOrCreate], but empty if there is no authority. Unless it is the known one, the index of
  /// the result is above that of the state, so that a blocking query does not wait.
  ///
  /// @param known the ModifyIndex of the authority that the caller has
  public record Latest(long known) implements PublicRead<Optional<ServiceCa>> {
    @Override
    public Indexed<Optional<ServiceCa>> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      Optional<ServiceCa> found = ServiceCaTable.get(state, context.watches()).value();
      boolean isKnown = found.filter(ca -> ca.modifyIndex() == known).isPresent();
      return state.indexed(isKnown ? 0 : state.index() + 1, found.map(GetOrCreate::forAgents));
    }
  }

  /// Returns the public part of the authority and its rate limit. Creates it if there is none.
  public record GetOrCreate() implements Action<ServiceCa> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public CompletableFuture<ServiceCa> run(Context context) {
      return blocking(context.capability(ServiceAuthority.class)::getOrCreate)
          .thenApply(GetOrCreate::forAgents);
    }

    public static ServiceCa forAgents(ServiceCa ca) {
      return ca.publicPart().withConfig(new CaSettings(ca.config()).forAgents());
    }
  }

  /// The public part of an authority that exists.
  public record Roots() implements PublicRead<ServiceCa> {
    @Override
    public Indexed<ServiceCa> evaluate(ReadContext context) {
      return existing(context.snapshot(), context.watches()).map(ServiceCa::publicPart);
    }
  }

  /// The settings of an authority that exists.
  public record GetConfiguration() implements Read<CaConfiguration> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    public ResultFilter<CaConfiguration> filter() {
      return ResultFilter.none();
    }

    @Override
    public Indexed<CaConfiguration> evaluate(ReadContext context) {
      return existing(context.snapshot(), context.watches())
          .map(ca ->
              new CaConfiguration(
                  CaSettings.PROVIDER,
                  new CaSettings(ca.config()).shown(),
                  false,
                  ca.createIndex(),
                  ca.modifyIndex()));
    }
  }

  /// As [ServiceAuthority#configure].
  public record Configure(CaConfiguration wanted) implements Action<Void> {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    public CompletableFuture<Void> run(Context context) {
      if (!wanted.provider().equals(CaSettings.PROVIDER)) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "could not initialize provider: unknown CA provider " + Quoting.go(wanted.provider()));
      }
      return CompletableFuture.runAsync(
          () ->
              context
                  .capability(ServiceAuthority.class)
                  .configure(CaSettings.parse(wanted.config()), wanted.force()),
          Thread::startVirtualThread);
    }
  }

  /// A signature changes nothing, so any server can make it, with the current roots and tokens.
  public interface Signing extends Action<CaClient.Signed> {
    @Override
    default boolean isQuery() {
      return true;
    }
  }

  /// As [CaClient#signLeaf].
  public record SignLeaf(String service, Bytes publicKey) implements Signing {
    @Override
    public Permission permission(Context context) {
      return Permission.of(Resource.SERVICE, Access.WRITE, service);
    }

    @Override
    public CompletableFuture<CaClient.Signed> run(Context context) {
      return blocking(() ->
          context
              .capability(ServiceAuthority.class)
              .signLeaf(context.caller().id(), service, publicKey));
    }
  }

  /// As [ServiceAuthority#signRequest].
  public record SignRequest(LeafRequest request, String domain) implements Action<IssuedLeaf> {
    @Override
    public Permission permission(Context context) {
      return request.permission();
    }

    @Override
    public CompletableFuture<IssuedLeaf> run(Context context) {
      return blocking(() ->
          context
              .capability(ServiceAuthority.class)
              .signRequest(context.caller().id(), request, domain));
    }
  }

  /// As [CaClient#signIntermediate].
  public record SignIntermediate(String keyType, Bytes publicKey) implements Signing {
    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    public CompletableFuture<CaClient.Signed> run(Context context) {
      return blocking(() ->
          context
              .capability(ServiceAuthority.class)
              .signIntermediate(context.caller().id(), keyType, publicKey));
    }
  }

  /// @throws ApiException if a snapshot without an authority was restored during the request
  public static Indexed<ServiceCa> existing(Snapshot state, WatchSet watches) {
    return ServiceCaTable.get(state, watches)
        .map(found ->
            found.orElseThrow(() ->
                new ApiException(
                    ErrorKind.REFUSED, "the certificate authority is not initialized; try again")));
  }

  private static <R> CompletableFuture<R> blocking(Supplier<R> work) {
    return CompletableFuture.supplyAsync(work, Thread::startVirtualThread);
  }
}
