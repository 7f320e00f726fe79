package org.consulkv.http.access;

import java.util.function.Consumer;
import java.util.function.Function;
import org.consulkv.base.text.Ascii;
import org.consulkv.http.ApiCall;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Resource;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;

/// What a method of a route needs. Every method declares it, also if it needs nothing.
///
/// @param needs the resource and the access in the words of rules, `operator:read`; empty if the
///   kind says it all
/// @param check throws an [ApiException] if the caller lacks the permission
public record Permission(Kind kind, String needs, Consumer<ApiCall> check) {
  /// Who decides.
  public enum Kind {
    /// Nobody: open to everybody, whatever token is sent.
    OPEN,
    /// The permission, before the endpoint is called.
    REQUIRED,
    /// Open to valid tokens and to none: of the answer everybody gets what it may read.
    FILTERED,
    /// The endpoint, as soon as it has read what the request is about, before it does anything.
    ENDPOINT
  }

  public static final Permission NONE = new Permission(Kind.OPEN, "", _ -> {});
  public static final Permission FILTERED = new Permission(Kind.FILTERED, "", _ -> {});
  public static final Permission DECIDED_BY_ENDPOINT = new Permission(Kind.ENDPOINT, "", _ -> {});

  public static final Permission OPERATOR_READ = on(Resource.OPERATOR, Access.READ);
  public static final Permission OPERATOR_WRITE = on(Resource.OPERATOR, Access.WRITE);
  public static final Permission ACL_WRITE = on(Resource.ACL, Access.WRITE);

  /// For the agent that answers.
  public static final Permission AGENT_READ = ofOwnNode(Resource.AGENT, Access.READ);

  public static final Permission AGENT_WRITE = ofOwnNode(Resource.AGENT, Access.WRITE);

  /// For the node whose agent answers.
  public static final Permission NODE_WRITE = ofOwnNode(Resource.NODE, Access.WRITE);

  /// Access to the resource that is named by what follows the route's path, if it has names.
  public static Permission on(Resource resource, Access access) {
    return on(resource, access, ErrorKind.FORBIDDEN, ApiCall.PERMISSION_DENIED);
  }

  /// The same with an error of its own.
  public static Permission on(Resource resource, Access access, ErrorKind kind, String message) {
    return of(resource, access, ApiCall::restText, kind, message);
  }

  /// Access to the resource with a name from the request.
  public static Permission on(Resource resource, Access access, Function<ApiCall, String> name) {
    return of(resource, access, name, ErrorKind.FORBIDDEN, ApiCall.PERMISSION_DENIED);
  }

  /// A rule about the path and the parameters.
  public static Permission rule(String needs, Consumer<ApiCall> check) {
    return new Permission(Kind.REQUIRED, needs, check);
  }

  private static Permission ofOwnNode(Resource resource, Access access) {
    return of(
        resource,
        access,
        call -> call.api().config().nodeName(),
        ErrorKind.FORBIDDEN,
        ApiCall.PERMISSION_DENIED);
  }

  private static Permission of(
      Resource resource,
      Access access,
      Function<ApiCall, String> name,
      ErrorKind kind,
      String message) {
    return rule(
        resource.word() + ":" + Ascii.lower(access.name()),
        call -> {
          if (!call.caller().allows(resource, access, name.apply(call))) {
            throw new ApiException(kind, message);
          }
        });
  }
}
