package org.consulkv.http.agent;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.schema.Parameter;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instance;
import org.consulkv.server.discovery.agentless.AgentlessOperations.Instances;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.state.Indexed;
import org.consulkv.state.catalog.Service;
import org.jspecify.annotations.Nullable;

/// A read of one agentless instance. With `?hash`, it blocks until the instance has another hash.
/// It keeps no copy of the instance meanwhile, because each waiter would have its own.
///
/// Threading: its connection's event loop.
final class AgentlessServiceRead implements PendingResponse {
  private final ApiRequest request;
  private final AgentlessRequests agentless;
  private final ServiceJson serviceJson;
  private final Instances read;
  private final long deadlineNanos;
  private @Nullable CompletableFuture<?> waiting;
  private boolean isPending;
  private boolean ended;

  AgentlessServiceRead(
      ApiRequest request,
      AgentlessRequests agentless,
      ServiceJson serviceJson,
      String id,
      long waitNanos) {
    this.request = request;
    this.agentless = agentless;
    this.serviceJson = serviceJson;
    read = new Instances(id, "");
    deadlineNanos = request.startNanos() + waitNanos;
  }

  void answer() {
    query(QueryOptions.DEFAULT);
  }

  private void query(QueryOptions options) {
    CompletableFuture<Indexed<List<Instance>>> call = agentless.read(request, read, options);
    waiting = call;
    request.follow(
        call.handle((_, _) -> true),
        _ -> {
          if (!ended) {
            ended = true; // also if this step fails
            received(call.join());
          }
        });
  }

  private void received(Indexed<List<Instance>> found) {
    if (found.value().isEmpty()) {
      throw new ApiException(ErrorKind.NOT_FOUND, "unknown service ID: " + read.id());
    }
    Service service = found.value().getFirst().service();
    long leftNanos = deadlineNanos - request.api().clock().nanos();
    if (leftNanos <= 0
        || !serviceJson.hash(service).equals(request.query().first(Parameter.HASH))) {
      serviceJson.respond(request, service);
      return;
    }
    ended = false;
    if (!isPending) {
      isPending = true;
      request.exchange().setPending(this);
    }
    query(QueryOptions.DEFAULT.blocking(found.index(), Duration.ofNanos(leftNanos)));
  }

  @Override
  public void answerNow() {
    if (!ended) {
      onClientDisconnected();
      request.sendError(ApiException.stopping());
    }
  }

  @Override
  public void onClientDisconnected() {
    ended = true;
    if (waiting != null) {
      waiting.cancel(false);
    }
  }
}
