package org.consulkv.http.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.http.connect.ConnectRequests.guarded;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.text.Quoting;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Routes;
import org.consulkv.http.configentry.ConfigJson;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.connect.CaSettings;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.json.JsonObject;
import org.consulkv.server.json.JsonReader;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.radix.WatchSet;

/// `/v1/connect/ca/configuration`.
public final class CaConfigRoutes {
  private static final ResponseFormat<ServiceCa> JSON = ResponseFormat.json(CaConfigRoutes::write);

  private final ReadHandler reading;
  private final CaAccess ca;

  public CaConfigRoutes(ReadHandler reading, CaAccess ca) {
    this.reading = reading;
    this.ca = ca;
  }

  public void addTo(Routes routes) {
    routes
        .at("/v1/connect/ca/configuration")
        .onBlockingGet(Guard.OPERATOR_WRITE, guarded(ca.routing(), this::get))
        .on("PUT", Guard.OPERATOR_WRITE, guarded(ca.routing(), this::put));
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    var query = new Configuration(call.pretty());
    ca.whenCreated(call, () -> reading.answer(call, options, query, ResultFilter.none()));
  }

  private record Configuration(boolean pretty) implements BlockingQuery<ReadResult<ServiceCa>> {
    @Override
    public Indexed<ReadResult<ServiceCa>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<ServiceCa> found = CaAccess.read(snapshot, watches);
      return new Indexed<>(found.index(), new ReadResult<>(found.value(), JSON, pretty));
    }
  }

  private static void write(JsonGenerator json, ServiceCa current) throws IOException {
    json.writeStartObject();
    json.writeStringField("Provider", CaSettings.PROVIDER);
    json.writeFieldName("Config");
    ConfigJson.write(json, current.config());
    json.writeNullField("State");
    json.writeBooleanField("ForceWithoutCrossSigning", false);
    json.writeNumberField("CreateIndex", current.createIndex());
    json.writeNumberField("ModifyIndex", current.modifyIndex());
    json.writeEndObject();
  }

  private void put(ApiCall call) {
    try {
      JsonObject body = JsonObject.of(JsonReader.read(call.body()));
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
