package org.consulkv.server.cluster.operator;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.Excerpts;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.load.CallerLoad;
import org.consulkv.server.engine.load.CallerRates;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Outcome;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;
import org.consulkv.state.acl.TokenLimit;
import org.consulkv.state.radix.WatchSet;

/// Reports which callers cause the load of a server, and limits the rates of tokens.
public final class LoadOperations {
  private static final int DESCRIPTION_CHARS = 200;

  private LoadOperations() {}

  /// The recent callers of this server, heaviest first.
  public record Callers() implements Action<List<CallerRates>> {
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public boolean isOneWrite() {
      return false; // it writes nothing
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public boolean usesState() {
      return false;
    }

    @Override
    public CompletableFuture<List<CallerRates>> run(Context context) {
      boolean describes = context.caller().has(Permission.ACL_READ);
      return completedFuture(
          context.capability(CallerLoad.class).rates().stream()
              .map(it -> withToken(it, context.snapshot(), describes))
              .toList());
    }

    private static CallerRates withToken(CallerRates rates, Snapshot state, boolean describes) {
      return AclId.parse(rates.name())
          .map(accessor ->
              rates.withToken(
                  describes ? description(state, accessor) : "",
                  AclQueries.limit(state, accessor).map(TokenLimit::rate).orElse(0)))
          .orElse(rates);
    }
  }

  /// A [TokenLimit] as the API shows it.
  ///
  /// @param description empty unless the caller may read tokens
  public record Limit(String accessorId, String description, int rate) {
    public static final JsonMapping<Limit> JSON =
        JsonMapping.of(Limit.class).field("AccessorID").field("Description").field("Rate");
  }

  public record Limits() implements Read<List<Limit>> {
    @Override
    public boolean isEssential(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.OPERATOR_READ;
    }

    @Override
    public ResultFilter<List<Limit>> filter() {
      return ResultFilter.whileReading(caller -> caller.allows(Resource.ACL, Access.READ));
    }

    @Override
    public Indexed<List<Limit>> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      return AclQueries.limits(state, context.watches())
          .map(limits ->
              limits.stream()
                  .map(it ->
                      new Limit(
                          it.accessor().text(),
                          context.isRestricted() ? "" : description(state, it.accessor()),
                          it.rate()))
                  .toList());
    }
  }

  /// A change of a limit, which an operator must be able to make whatever its own limit is.
  interface LimitWrite extends Action<Boolean> {
    @Override
    default boolean isEssential(Context context) {
      return true;
    }

    @Override
    default Permission permission(Context context) {
      return Permission.OPERATOR_WRITE;
    }

    @Override
    default boolean needsCurrentState(Context context) {
      return true;
    }
  }

  /// @param rate requests per second on each server
  public record SetLimit(String accessor, int rate) implements LimitWrite {
    @Override
    public void validate() {
      var _ = parse(accessor);
      if (rate < 1) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST, "Invalid Rate: must be at least 1 request per second");
      }
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      AclId id = parse(accessor);
      // Apply checks this again. A mistyped accessor must not raise the version of the state.
      if (AclQueries.token(context.snapshot(), WatchSet.NONE, id).value().isEmpty()) {
        throw unknownToken(context);
      }
      return context
          .propose(new AclCommand.LimitToken(id, rate))
          .thenApply(outcome -> {
            if (outcome instanceof Outcome.Failed) {
              throw unknownToken(context);
            }
            return true;
          });
    }

    /// Does not repeat the accessor, which may be a secret that was given by mistake.
    private static ApiException unknownToken(Context context) {
      String advice =
          context.aclSettings().enabled()
              ? "give the AccessorID, not the SecretID"
              : "without ACLs, use limits.request_limits";
      return new ApiException(
          ErrorKind.NOT_FOUND, "This datacenter stores no token with this accessor ID; " + advice);
    }
  }

  /// Returns whether the token had a limit.
  public record DeleteLimit(String accessor) implements LimitWrite {
    @Override
    public boolean isOneWrite() {
      return false; // its caller must be able to remove its own limit
    }

    @Override
    public void validate() {
      var _ = parse(accessor);
    }

    @Override
    public CompletableFuture<Boolean> run(Context context) {
      AclId id = parse(accessor);
      return AclQueries.limit(context.snapshot(), id).isEmpty()
          ? completedFuture(false)
          : context.propose(new AclCommand.LimitToken(id, 0)).thenApply(_ -> true);
    }
  }

  private static AclId parse(String accessor) {
    return AclId.parse(accessor)
        .orElseThrow(
            () -> new ApiException(ErrorKind.BAD_REQUEST, "Invalid accessor ID: must be a UUID"));
  }

  private static String description(Snapshot state, AclId accessor) {
    Optional<Token> token = AclQueries.token(state, WatchSet.NONE, accessor).value();
    return token.map(it -> Excerpts.ends(it.description(), DESCRIPTION_CHARS)).orElse("");
  }
}
