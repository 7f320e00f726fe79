package org.consulkv.http.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.http.connect.ConnectRequests.guarded;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.ApiCall;
import org.consulkv.http.Routes;
import org.consulkv.http.access.Permission;
import org.consulkv.http.configentry.ConfigJson;
import org.consulkv.http.json.JsonDecodeException;
import org.consulkv.http.json.JsonObject;
import org.consulkv.http.json.JsonReader;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.connect.CaSettings;
import org.consulkv.state.WatchSet;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.connect.ServiceCa;

/// `/v1/connect/ca/configuration`.
public final class CaConfigRoutes {
  private final ReadHandler reading;
  private final CaAccess ca;

  public CaConfigRoutes(ReadHandler reading, CaAccess ca) {
    this.reading = reading;
    this.ca = ca;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/ca/configuration")
        .on("GET", Permission.OPERATOR_WRITE, guarded(ca.routing(), this::get))
        .on("PUT", Permission.OPERATOR_WRITE, guarded(ca.routing(), this::put));
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    ca.whenCreated(call, () -> reading.afterBarrier(call, options, () -> send(call)));
  }

  private void send(ApiCall call) {
    ServiceCa current = CaAccess.read(reading.snapshot(), WatchSet.NONE).value();
    call.json(json -> {
      json.writeStartObject();
      json.writeStringField("Provider", CaSettings.PROVIDER);
      json.writeFieldName("Config");
      ConfigJson.write(json, current.config());
      json.writeNullField("State");
      json.writeBooleanField("ForceWithoutCrossSigning", false);
      json.writeNumberField("CreateIndex", current.createIndex());
      json.writeNumberField("ModifyIndex", current.modifyIndex());
      json.writeEndObject();
    });
  }

  private void put(ApiCall call) {
    try {
      JsonObject body =
          JsonObject.of(JsonReader.read(call.body("http")), "", "structs.CAConfiguration");
      String provider = body.text("Provider");
      boolean force =
          body.flag("ForceWithoutCrossSigning") || body.flag("force_without_cross_signing");
      String document = body.document("Config");
      Fields config = document.isEmpty() ? Fields.NONE : ConfigJson.read(document.getBytes(UTF_8));
      ConnectRequests.require(
          provider.equals(CaSettings.PROVIDER),
          "could not initialize provider: unknown CA provider " + Quoting.go(provider));
      call.follow(
          CompletableFuture.runAsync(
              () -> ca.identities().authority().configure(CaSettings.parse(config), force),
              ca.mayBlock()),
          _ -> call.ok());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest(ConnectRequests.UNDECODABLE + e.getMessage());
    }
  }
}
