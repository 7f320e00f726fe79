package org.consulkv.http.catalog;

import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.server.catalog.CatalogWrites;
import org.consulkv.state.catalog.CatalogCommand;

/// The writes of `/v1/catalog`.
public final class RegisterRoutes {
  private final RequestRouting routing;
  private final String datacenter;

  public RegisterRoutes(RequestRouting routing, String datacenter) {
    this.routing = routing;
    this.datacenter = datacenter;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/catalog/register")
        .on("PUT", Guard.DECIDED_BY_ENDPOINT, this::register)
        .with(Route.Trait.REFUSES_NAMESPACES);
    routes
        .at("/v1/catalog/deregister")
        .on("PUT", Guard.DECIDED_BY_ENDPOINT, this::deregister)
        .with(Route.Trait.REFUSES_NAMESPACES);
  }

  private void register(ApiCall call) {
    write(call, bytes -> RegisterBody.register(bytes, datacenter));
  }

  private void deregister(ApiCall call) {
    write(call, RegisterBody::deregister);
  }

  private <C extends CatalogCommand> void write(
      ApiCall call, ApiCall.BodyReader<RegisterBody<C>> reader) {
    RegisterBody<C> body = call.decode(reader);
    var change = new CatalogWrites.Change(body.command(), false);
    call.caller().audit().concerns(change::resources); // also if it is forwarded
    routing.require(body.datacenter());
    call.run(change, _ -> call.json(json -> json.writeBoolean(true)));
  }
}
