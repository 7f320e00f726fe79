package org.consulkv.server.discovery.catalog;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.Check;

/// Shows the [secrets of a check][Check#withoutSecrets] only to callers that may write its node or
/// its service. Those need them: an external monitor runs the definition, and an agent compares the
/// stored check with its own.
///
/// A read applies this before `?filter`, which could otherwise confirm a guess. It must also wrap
/// its filter with [#guarding], or a caller that may read everything is evaluated as unrestricted.
/// Results without secrets are returned as they are, without a copy or a look at the permissions.
@SuppressWarnings("ReferenceEquality") // the same object means that nothing was removed
public final class CheckSecrets {
  /// Stands for all callers that may read a whole result and write none of it, so that they share
  /// one evaluation. Summaries, which need no secrets, are made for it too.
  public static final Authorizer READER =
      Authorizer.of(
          List.of(
              new Rule(Resource.NODE, "", true, Access.READ),
              new Rule(Resource.SERVICE, "", true, Access.READ)),
          false);

  private CheckSecrets() {}

  /// Extends the filter of a result with the checks of any services.
  public static <T> ResultFilter<T> guarding(ResultFilter<T> filter) {
    return guarding(filter, caller -> caller.allowsAny(Resource.SERVICE, Access.WRITE));
  }

  /// Extends the filter of a result with the checks of one service and of its nodes.
  static <T> ResultFilter<T> guarding(ResultFilter<T> filter, String service) {
    return guarding(filter, caller -> caller.allows(Resource.SERVICE, Access.WRITE, service));
  }

  private static <T> ResultFilter<T> guarding(
      ResultFilter<T> filter, Predicate<Authorizer> writesService) {
    Predicate<Authorizer> readsAll = filter.passesAll();
    return new ResultFilter<>(
        caller -> readsAll.test(caller) && caller.allows(Resource.NODE, Access.WRITE),
        (caller, value) -> readsAll.test(caller) ? value : filter.keep().apply(caller, value),
        caller ->
            readsAll.test(caller)
                    && !caller.allowsAny(Resource.NODE, Access.WRITE)
                    && !writesService.test(caller)
                ? READER
                : caller);
  }

  public static Check shown(Authorizer caller, Check check) {
    Check hidden = check.withoutSecrets();
    return hidden == check || mayWrite(caller, check) ? check : hidden;
  }

  public static List<Check> checks(Authorizer caller, List<Check> all) {
    return caller == Authorizer.UNRESTRICTED ? all : replaced(all, check -> shown(caller, check));
  }

  public static List<Health> instances(Authorizer caller, List<Health> all) {
    if (caller == Authorizer.UNRESTRICTED) {
      return all;
    }
    UnaryOperator<Check> shown = check -> shown(caller, check);
    return replaced(
        all,
        one -> {
          List<Check> checks = replaced(one.checks(), shown);
          return checks == one.checks() ? one : new Health(one.node(), one.service(), checks);
        });
  }

  /// Each agentless service with a probe may write the virtual node, so that alone shows no secret.
  private static boolean mayWrite(Authorizer caller, Check check) {
    return (!check.serviceName().isEmpty()
            && caller.allows(Resource.SERVICE, Access.WRITE, check.serviceName()))
        || (AgentlessNode.hasName(check.node())
            ? caller.allows(Resource.NODE, Access.WRITE)
            : caller.allows(Resource.NODE, Access.WRITE, check.node()));
  }

  private static <E> List<E> replaced(List<E> all, UnaryOperator<E> replacement) {
    List<E> result = all;
    for (int i = 0; i < all.size(); i++) {
      E shown = replacement.apply(all.get(i));
      if (shown != all.get(i)) {
        result = result == all ? new ArrayList<>(all) : result;
        result.set(i, shown);
      }
    }
    return result;
  }
}
