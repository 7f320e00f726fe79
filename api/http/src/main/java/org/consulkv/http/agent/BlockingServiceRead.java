package org.consulkv.http.agent;

import io.netty.util.concurrent.Future;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.registry.local.LocalChangeNotifier.Subscription;
import org.consulkv.registry.local.LocalService;
import org.consulkv.registry.local.LocalState;
import org.consulkv.server.discovery.catalog.AgentPermissions;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.TokenWatch;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// A read of one local service. With `?hash`, it blocks until the service has another hash.
///
/// Threading: its connection's event loop.
final class BlockingServiceRead implements PendingResponse {
  private final ApiRequest request;
  private final LocalState state;
  private final ServiceJson serviceJson;
  private final String id;
  private final String knownHash;
  private @Nullable TokenWatch token;
  private @Nullable Subscription subscription;
  private @Nullable Future<?> timer;
  private boolean ended;

  BlockingServiceRead(ApiRequest request, LocalState state, ServiceJson serviceJson, String id) {
    this.request = request;

    this.state = state;
    this.serviceJson = serviceJson;
    this.id = id;
    knownHash = request.query().first(Parameter.HASH);
  }

  /// Responds immediately, or when the service changes or the time is up.
  void answer(long waitNanos) {
    if (knownHash.isEmpty()) {
      finish();
      return;
    }
    // Subscribe before the first check, so that no change is missed.
    subscription =
        state
            .changes()
            .ofService(id, () -> request.exchange().loop().execute(this::finishIfChanged));
    finishIfChanged();
    if (!ended) {
      request.exchange().setPending(this);
      timer = request.exchange().loop().schedule(this::answerNow, waitNanos, TimeUnit.NANOSECONDS);
      token = TokenWatch.start(request.passes().admitted(), this::answerNow);
    }
  }

  private void finishIfChanged() {
    Optional<Service> service = state.service(id).map(LocalService::service);
    if (service.isEmpty() || !serviceJson.hash(service.get()).equals(knownHash)) {
      finish();
    }
  }

  private void finish() {
    if (ended) {
      return;
    }
    end();
    Optional<Service> found = state.service(id).map(LocalService::service);
    if (found.isEmpty()) {
      request.fail(new ApiException(ErrorKind.NOT_FOUND, "unknown service ID: " + id));
      return;
    }
    Service service = found.get();
    request.passes().authorizeAgain(() -> send(service), request::fail);
  }

  private void send(Service service) {
    request.caller().require(AgentPermissions.toReadService(service.name()).concealingName());
    serviceJson.respond(request, service);
  }

  private void end() {
    ended = true;
    if (token != null) {
      token.cancel();
    }
    if (subscription != null) {
      subscription.close();
    }
    if (timer != null) {
      timer.cancel(false);
    }
  }

  @Override
  public void answerNow() {
    finish();
  }

  @Override
  public void onClientDisconnected() {
    end();
  }
}
