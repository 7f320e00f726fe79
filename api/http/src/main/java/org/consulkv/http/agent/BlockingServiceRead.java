package org.consulkv.http.agent;

import java.util.Optional;
import org.consulkv.http.read.LocalWait;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.registry.local.LocalChangeNotifier.Subscription;
import org.consulkv.registry.local.LocalService;
import org.consulkv.registry.local.LocalState;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// A read of one local service. With `?hash`, it blocks until the service has another hash.
///
/// Threading: its connection's event loop.
final class BlockingServiceRead extends LocalWait {
  private final LocalState state;
  private final ServiceJson serviceJson;
  private final String id;
  private final String knownHash;
  private @Nullable Subscription subscription;

  BlockingServiceRead(ApiRequest request, LocalState state, ServiceJson serviceJson, String id) {
    super(request);

    this.state = state;
    this.serviceJson = serviceJson;
    this.id = id;
    knownHash = request.query().first(Parameter.HASH);
  }

  /// Responds immediately, or when the service changes or the time is up.
  void answer(long waitNanos) {
    if (knownHash.isEmpty()) {
      answerNow();
    } else {
      subscription = state.changes().ofService(id, this::wake);
      await(waitNanos);
    }
  }

  @Override
  protected boolean hasChanged() {
    Optional<Service> service = state.service(id).map(LocalService::service);
    return service.isEmpty() || !serviceJson.hash(service.get()).equals(knownHash);
  }

  @Override
  protected void respond() {
    Optional<Service> found = state.service(id).map(LocalService::service);
    if (found.isEmpty()) {
      request.fail(new ApiException(ErrorKind.NOT_FOUND, "unknown service ID: " + id));
      return;
    }
    request.passes().authorizeAgain(() -> send(found.get()), request::fail);
  }

  private void send(Service service) {
    request.caller().require(AgentPermissions.toReadService(service.name()).concealingName());
    serviceJson.respond(request, service);
  }

  @Override
  protected void unsubscribe() {
    if (subscription != null) {
      subscription.close();
    }
  }
}
