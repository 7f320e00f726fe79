package org.consulkv.http.access;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.consulkv.http.ApiCall;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;

/// Removes from a result what the caller may not read.
///
/// @param passesAll whether a caller gets everything, so that nothing need be looked at
/// @param keep gives the same object if nothing has to be removed; may refuse the whole result with
///   an [ApiException]
public record ResultFilter<T>(Predicate<Authorizer> passesAll, BiFunction<Authorizer, T, T> keep) {
  /// For results that the route's permission covers.
  public static <T> ResultFilter<T> none() {
    return new ResultFilter<>(_ -> true, (_, value) -> value);
  }

  /// @param resources what the result is about: who may read all of them gets everything
  public static <T> ResultFilter<T> of(BiFunction<Authorizer, T, T> keep, Resource... resources) {
    List<Resource> all = List.of(resources);
    return new ResultFilter<>(caller -> mayReadAll(caller, all), keep);
  }

  /// Removes elements of a list.
  public static <E> ResultFilter<List<E>> each(
      BiPredicate<Authorizer, E> mayRead, Resource... resources) {
    return of((caller, list) -> readable(caller, list, mayRead), resources);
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
    if (!services.stream().allMatch(name -> caller.allows(Resource.SERVICE, Access.READ, name))) {
      throw new ApiException(ErrorKind.FORBIDDEN, ApiCall.PERMISSION_DENIED);
    }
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
