package org.consulkv.server.engine.permission;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.FoldedName;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Denial.Scope;
import org.consulkv.state.kv.Key;
import org.jspecify.annotations.Nullable;

/// The access that a request needs. Operations declare it, and [Caller#require] enforces it.
///
/// Threading: immutable, so thread-safe.
public final class Permission {
  /// Granted to every caller whose token exists, and to callers without one.
  public static final Permission NONE = new Permission(_ -> null);

  public static final Permission ACL_READ = of(Resource.ACL, Access.READ);
  public static final Permission ACL_WRITE = of(Resource.ACL, Access.WRITE);
  public static final Permission OPERATOR_READ = of(Resource.OPERATOR, Access.READ);
  public static final Permission OPERATOR_WRITE = of(Resource.OPERATOR, Access.WRITE);
  public static final Permission KEYRING_READ = of(Resource.KEYRING, Access.READ);
  public static final Permission KEYRING_WRITE = of(Resource.KEYRING, Access.WRITE);

  private final Function<Authorizer, @Nullable Denial> check;

  private Permission(Function<Authorizer, @Nullable Denial> check) {
    this.check = check;
  }

  /// Access to a resource without names, or to all resources of a kind.
  public static Permission of(Resource resource, Access access) {
    return new Permission(rules ->
        rules.allows(resource, access) ? null : new Denial(resource, access, Scope.ALL, ""));
  }

  /// Access to the resource of this name. A denial repeats the name; see [#concealingName].
  public static Permission of(Resource resource, Access access, String name) {
    return new Permission(rules ->
        rules.allows(resource, access, name)
            ? null
            : new Denial(resource, access, Scope.NAME, name));
  }

  /// Access to one key, or with [Access#LIST] to the list of a prefix.
  public static Permission of(Access access, Key key) {
    return new Permission(rules ->
        rules.allows(Resource.KEY, access, key.encoded())
            ? null
            : new Denial(Resource.KEY, access, Scope.NAME, key.text()));
  }

  /// Access to every key with this prefix, whether it exists or not.
  public static Permission under(Access access, Key prefix) {
    return new Permission(rules ->
        rules.allowsUnder(Resource.KEY, access, prefix.encoded())
            ? null
            : new Denial(Resource.KEY, access, Scope.PREFIX, prefix.text()));
  }

  /// Access to every resource whose name has this prefix, whether it exists or not.
  public static Permission under(Resource resource, Access access, String prefix) {
    return new Permission(rules ->
        rules.allowsUnder(resource, access, Bytes.utf8(prefix))
            ? null
            : new Denial(resource, access, Scope.PREFIX, prefix));
  }

  /// Access to at least one resource of a kind.
  public static Permission any(Resource resource, Access access) {
    return new Permission(rules ->
        (resource.isNamed() ? rules.allowsAny(resource, access) : rules.allows(resource, access))
            ? null
            : new Denial(resource, access, Scope.UNSPECIFIED, ""));
  }

  /// Write access to this node and to no other, as the token of a single agent has.
  public static Permission onlyNode(String name) {
    Predicate<Rule> writesOthers =
        rule ->
            rule.resource() == Resource.NODE
                && rule.access() == Access.WRITE
                && (rule.prefix() || !FoldedName.same(rule.name(), name));
    var exclusive =
        new Permission(rules ->
            rules.allowsByDefault() || rules.rules().stream().anyMatch(writesOthers)
                ? new Denial(Resource.NODE, Access.WRITE, Scope.NAME, name)
                : null);
    return of(Resource.NODE, Access.WRITE, name).and(exclusive);
  }

  /// All of these permissions. A denial names the first that is missing.
  public static Permission all(List<Permission> permissions) {
    return new Permission(rules -> {
      for (Permission permission : permissions) {
        Denial denial = permission.check.apply(rules);
        if (denial != null) {
          return denial;
        }
      }
      return null;
    });
  }

  public Permission and(Permission other) {
    return all(List.of(this, other));
  }

  /// One of two permissions. A denial names this one.
  public Permission or(Permission other) {
    return new Permission(rules -> other.isGrantedBy(rules) ? null : check.apply(rules));
  }

  /// The same permission, for a name that comes from stored data instead of the request. Its denial
  /// has the name only if the caller may read that resource.
  public Permission concealingName() {
    return new Permission(rules -> {
      Denial denial = check.apply(rules);
      return denial == null || rules.allows(denial.resource(), Access.READ, denial.name())
          ? denial
          : new Denial(denial.resource(), denial.access(), Scope.UNSPECIFIED, "");
    });
  }

  /// The same permission, whose denial has the text that Consul's clients expect of an endpoint.
  public Permission deniedWith(String message) {
    return deniedWith(ErrorKind.FORBIDDEN, message);
  }

  /// As [#deniedWith(String)], for endpoints that do not report a denial with status 403.
  public Permission deniedWith(ErrorKind kind, String message) {
    return new Permission(rules -> {
      Denial denial = check.apply(rules);
      return denial == null
          ? null
          : new Denial(
              denial.resource(), denial.access(), denial.scope(), denial.name(), kind, message);
    });
  }

  public boolean isGrantedBy(Authorizer rules) {
    return check.apply(rules) == null;
  }

  /// The part that the rules do not grant; empty if they grant all.
  public Optional<Denial> denial(Authorizer rules) {
    return Optional.ofNullable(check.apply(rules));
  }

  /// For code that has only the rules, such as a filter. Otherwise use [Caller#require].
  ///
  /// @throws PermissionDeniedException if the rules do not grant this permission
  public void require(Authorizer rules) {
    Denial denial = check.apply(rules);
    if (denial != null) {
      throw new PermissionDeniedException(denial, "");
    }
  }
}
