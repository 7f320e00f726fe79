package org.consulkv.server.discovery.conflict;

import org.consulkv.base.text.Quoting;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.InstanceHolder;

/// The errors for a process that is not the [InstanceHolder], for local and agentless instances.
public final class InstanceHolders {
  private InstanceHolders() {}

  /// @throws ApiException unless the registrant may change the instance. One that is later than the
  ///   holder gets the kind `NOT_FOUND`, so that it registers again
  public static void require(InstanceHolder holder, long registrant, String serviceId) {
    if (holder.supersedes(registrant)) {
      throw replaced(serviceId);
    }
    if (!holder.admits(registrant)) {
      throw new ApiException(
          ErrorKind.NOT_FOUND,
          "an earlier process has the service ID " + Quoting.go(serviceId) + "; register again");
    }
  }

  public static ApiException replaced(String serviceId) {
    return new ApiException(
        ErrorKind.CONFLICT,
        "a later process has registered the service ID "
            + Quoting.go(serviceId)
            + "; if both are to be listed, give each an ID of its own");
  }
}
