package org.consulkv.server.security.acl;

import java.util.List;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;

/// A check of the caller's own permissions, as `/v1/internal/acl/authorize` takes it.
///
/// @param segment the name of the resource; empty for resources without names
/// @param allow the answer
public record PermissionCheck(String resource, String segment, String access, boolean allow) {
  private static final int MAX_CHECKS = 64;

  /// Evaluates the permission checks of one request.
  ///
  /// @throws ApiException if one is invalid, or there are too many
  public static List<PermissionCheck> answer(Caller caller, List<PermissionCheck> checks) {
    if (checks.size() > MAX_CHECKS) {
      throw AclWrite.badRequest(
          "Refusing to process more than " + MAX_CHECKS + " authorizations at once");
    }
    return checks.stream()
        .map(it ->
            new PermissionCheck(it.resource, it.segment, it.access, caller.has(it.permission())))
        .toList();
  }

  private Permission permission() {
    Resource kind = Resource.find(resource);
    if (kind == null) {
      throw AclWrite.badRequest("Invalid ACL resource requested: \"" + resource + '"');
    }
    Access level =
        Access.parse(access)
            .filter(it -> it != Access.DENY && (it != Access.LIST || kind == Resource.KEY))
            .orElseThrow(() ->
                AclWrite.badRequest(
                    "Invalid access level for " + resource + " resource: " + access));
    return kind.isNamed() ? Permission.of(kind, level, segment) : Permission.of(kind, level);
  }
}
