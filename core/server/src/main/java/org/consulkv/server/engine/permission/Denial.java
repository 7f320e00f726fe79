package org.consulkv.server.engine.permission;

import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.acl.Token;
import org.jspecify.annotations.Nullable;

/// A permission that a caller lacks.
///
/// @param name the name or prefix of the resource, as far as the scope has one
/// @param kind [ErrorKind#FORBIDDEN], except where Consul's clients expect another status
/// @param text replaces the usual message
public record Denial(
    Resource resource,
    Access access,
    Scope scope,
    String name,
    ErrorKind kind,
    @Nullable String text) {
  /// The phrase that programs search for in an error.
  public static final String PHRASE = "Permission denied";

  private static final int MAX_NAME_LENGTH = 512;

  /// The resources for which the permission is needed.
  public enum Scope {
    NAME,
    PREFIX,
    ALL,
    /// Any one, or one whose name the caller may not know.
    UNSPECIFIED
  }

  Denial(Resource resource, Access access, Scope scope, String name) {
    this(resource, access, scope, name, ErrorKind.FORBIDDEN, null);
  }

  /// The message for the client, with the words of Consul's messages.
  ///
  /// @param accessor of the caller's token; empty if it is unknown
  public String message(String accessor) {
    if (text != null) {
      return text;
    }
    String token =
        accessor.equals(Token.ANONYMOUS.text())
            ? "anonymous token"
            : accessor.isEmpty() ? "token" : "token with AccessorID '" + accessor + "'";
    String permission = resource.word() + ":" + access.word();
    return PHRASE + ": " + token + " lacks permission '" + permission + "'" + target();
  }

  private String target() {
    return switch (resource.isNamed() ? scope : Scope.UNSPECIFIED) {
      case NAME -> " on " + quotedName();
      case PREFIX -> " on " + quotedName() + " and all names with this prefix";
      case ALL -> " on all names";
      case UNSPECIFIED -> "";
    };
  }

  private String quotedName() {
    return name.length() <= MAX_NAME_LENGTH
        ? Quoting.go(name)
        : Quoting.go(name.substring(0, MAX_NAME_LENGTH)) + "...";
  }
}
