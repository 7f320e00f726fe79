package org.consulkv.http.operator;

import java.util.HexFormat;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Routes;
import org.consulkv.state.Checksum;
import org.consulkv.state.ChecksumHistory;

/// `/v1/operator/raft/checksums`: the latest checksums of the state of the server that answers,
/// newest first. If two servers have different checksums at the same index, their data differs. Not
/// part of Consul's API.
public final class ChecksumRoutes {
  private final ChecksumHistory checksums;
  private final RequestRouting routing;

  public ChecksumRoutes(ChecksumHistory checksums, RequestRouting routing) {
    this.checksums = checksums;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    routes.at("/v1/operator/raft/checksums").on("GET", Guard.OPERATOR_READ, this::list);
  }

  private void list(ApiCall call) {
    routing.require(call);
    call.json(json -> {
      json.writeStartArray();
      for (Checksum checksum : checksums.sample()) {
        json.writeStartObject();
        json.writeNumberField("Index", checksum.index());
        json.writeStringField("Checksum", HexFormat.of().toHexDigits(checksum.value()));
        json.writeEndObject();
      }
      json.writeEndArray();
    });
  }
}
