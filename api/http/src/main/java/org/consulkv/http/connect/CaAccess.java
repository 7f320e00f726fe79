package org.consulkv.http.connect;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.node.connect.ServiceIdentities;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.connect.ServiceCaTable;
import org.consulkv.state.radix.WatchSet;

/// Gives endpoints on servers the certificate authority, and creates it if there is none yet.
public record CaAccess(ServiceIdentities identities, RequestRouting routing, Executor mayBlock) {
  /// Runs the step when the authority exists, or forwards the request to the leader.
  void whenCreated(ApiCall call, Runnable step) {
    if (identities.authority().stored().isPresent()) {
      step.run();
    } else if (!routing.forwardsToLeader(call)) {
      call.follow(
          CompletableFuture.supplyAsync(identities.authority()::getOrCreate, mayBlock),
          _ -> step.run());
    }
  }

  /// @throws ApiException if a snapshot without an authority was restored during the request
  static Indexed<ServiceCa> read(Snapshot snapshot, WatchSet watches) {
    Indexed<Optional<ServiceCa>> found = ServiceCaTable.get(snapshot, watches);
    return new Indexed<>(
        found.index(),
        found
            .value()
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.REFUSED, "the certificate authority is not initialized; try again")));
  }
}
