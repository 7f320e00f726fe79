package org.consulkv.server.engine.permission;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.consulkv.server.engine.error.ApiException;

/// Removes from a result what the caller may not read.
///
/// @param passesAll whether a caller gets everything, so that nothing need be looked at
/// @param keep gives the same object if nothing has to be removed; may refuse the whole result with
///   an [ApiException]
/// @param representative replaces the permissions of a caller that does not get everything by
///   others with the same result, so that more callers share an evaluation
public record ResultFilter<T>(
    Predicate<Authorizer> passesAll,
    BiFunction<Authorizer, T, T> keep,
    UnaryOperator<Authorizer> representative) {
  private static final ResultFilter<Object> NONE =
      new ResultFilter<>(_ -> true, (_, value) -> value);

  public ResultFilter(Predicate<Authorizer> passesAll, BiFunction<Authorizer, T, T> keep) {
    this(passesAll, keep, UnaryOperator.identity());
  }

  /// For results that the operation's permission covers.
  @SuppressWarnings("unchecked") // it returns its argument
  public static <T> ResultFilter<T> none() {
    return (ResultFilter<T>) NONE;
  }

  /// For results that cannot be filtered afterwards, such as a page or a count. The read applies
  /// the authorizer of its context.
  ///
  /// @param passesAll whether the authorizer may be replaced by one that allows everything
  public static <T> ResultFilter<T> whileReading(Predicate<Authorizer> passesAll) {
    return new ResultFilter<>(passesAll, (_, value) -> value);
  }

  @SuppressWarnings("ReferenceEquality") // there is one instance
  public boolean isNone() {
    return this == NONE;
  }

  /// @param resources the kinds in the result: a caller that may read all of them gets everything
  public static <T> ResultFilter<T> of(BiFunction<Authorizer, T, T> keep, Resource... resources) {
    List<Resource> all = List.of(resources);
    return new ResultFilter<>(caller -> mayReadAll(caller, all), keep);
  }

  /// Removes elements of a list.
  public static <E> ResultFilter<List<E>> each(
      BiPredicate<Authorizer, E> mayRead, Resource... resources) {
    return of((caller, list) -> readable(caller, list, mayRead), resources);
  }

  /// Removes the elements of a list whose name the caller may not read.
  public static <E> ResultFilter<List<E>> byName(Resource resource, Function<E, String> name) {
    return each((caller, one) -> caller.allows(resource, Access.READ, name.apply(one)), resource);
  }

  /// The elements that the caller may read: the list itself if that is all of them.
  public static <E> List<E> readable(
      Authorizer caller, List<E> list, BiPredicate<Authorizer, E> mayRead) {
    for (int i = 0; i < list.size(); i++) {
      if (!mayRead.test(caller, list.get(i))) {
        List<E> kept = new ArrayList<>(list.subList(0, i));
        for (E element : list.subList(i + 1, list.size())) {
          if (mayRead.test(caller, element)) {
            kept.add(element);
          }
        }
        return kept;
      }
    }
    return list;
  }

  /// Refuses a whole result unless the caller may read all of these services.
  public static void requireServices(Authorizer caller, List<String> services) {
    services.forEach(name ->
        Permission.of(Resource.SERVICE, Access.READ, name).concealingName().require(caller));
  }

  private static boolean mayReadAll(Authorizer caller, List<Resource> resources) {
    for (Resource resource : resources) {
      if (!caller.allows(resource, Access.READ)) {
        return false;
      }
    }
    return true;
  }
}
