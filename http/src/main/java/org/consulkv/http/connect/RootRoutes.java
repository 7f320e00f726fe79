package org.consulkv.http.connect;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.consulkv.http.connect.ConnectRequests.guarded;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consulkv.http.ApiCall;
import org.consulkv.http.GoNumberParser;
import org.consulkv.http.RequestRouting;
import org.consulkv.http.Route;
import org.consulkv.http.Routes;
import org.consulkv.http.access.Permission;
import org.consulkv.http.json.Json;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.ApiException;
import org.consulkv.server.ErrorKind;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.ca.CertificateAuthority;
import org.consulkv.server.ca.PublicRoot;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.WatchSet;
import org.consulkv.state.ca.CaTable;

/// The root of the built-in certificate authority. The first request makes the leader create it.
public final class RootRoutes {
  private static final ResponseFormat<Optional<PublicRoot>> JSON =
      ResponseFormat.json(RootRoutes::writeRoots);

  private final ReadHandler reading;
  private final RequestRouting routing;
  private final CertificateAuthority authority;
  private final Executor mayBlock;

  public RootRoutes(
      ReadHandler reading,
      RequestRouting routing,
      CertificateAuthority authority,
      Executor mayBlock) {
    this.reading = reading;
    this.routing = routing;
    this.authority = authority;
    this.mayBlock = mayBlock;
  }

  public void addTo(Routes routes) {
    for (String path : List.of("/v1/connect/ca/roots", "/v1/agent/connect/ca/roots")) {
      routes
          .at(path)
          .onBlockingGet(Permission.NONE, guarded(routing, this::get))
          .with(Route.Trait.ERRORS_CARRY_META);
    }
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    var query = new Roots(wantsPem(call), call.pretty());
    if (authority.trustedRoot().isPresent()) {
      reading.answerPublic(call, options, query);
    } else if (!routing.forwardsToLeader(call)) {
      call.follow(
          CompletableFuture.runAsync(authority::createRoot, mayBlock),
          _ -> reading.answerPublic(call, options, query));
    }
  }

  private static boolean wantsPem(ApiCall call) {
    String value = call.query().first("pem");
    try {
      return value.isEmpty() ? call.query().has("pem") : GoNumberParser.bool(value);
    } catch (ApiException e) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "The 'pem' query parameter must be a boolean value", e);
    }
  }

  /// The result is empty if a snapshot without a root is restored during the query.
  private record Roots(boolean pem, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<PublicRoot>>> {
    @Override
    public Indexed<ReadResult<Optional<PublicRoot>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Optional<PublicRoot> root = CaTable.root(snapshot, watches).map(PublicRoot::of);
      return snapshot.indexed(
          snapshot.lastIndex(CaTable.TABLE),
          new ReadResult<>(root, pem ? new PemFormat() : JSON, pretty));
    }
  }

  private record PemFormat() implements ResponseFormat<Optional<PublicRoot>> {
    @Override
    public int status(Optional<PublicRoot> root) {
      return 200;
    }

    @Override
    public byte[] headers() {
      return "Content-Type: application/pem-certificate-chain\r\n".getBytes(US_ASCII);
    }

    @Override
    public long expectedBytes(Optional<PublicRoot> root) {
      return root.map(PublicRoot::pem).orElse("").length();
    }

    @Override
    public void write(Optional<PublicRoot> root, boolean pretty, OutputStream out)
        throws IOException {
      out.write(root.map(PublicRoot::pem).orElse("").getBytes(US_ASCII));
    }
  }

  private static void writeRoots(JsonGenerator json, Optional<PublicRoot> root) throws IOException {
    json.writeStartObject();
    json.writeStringField("ActiveRootID", root.map(PublicRoot::id).orElse(""));
    json.writeStringField("TrustDomain", root.map(PublicRoot::trustDomain).orElse(""));
    json.writeArrayFieldStart("Roots");
    if (root.isPresent()) {
      writeRoot(json, root.get());
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeRoot(JsonGenerator json, PublicRoot root) throws IOException {
    json.writeStartObject();
    json.writeStringField("ID", root.id());
    json.writeStringField("Name", "Consul CA Root Cert");
    json.writeFieldName("SerialNumber"); // clients decode it into 64 bits
    Json.unsigned(json, root.certificate().getSerialNumber().longValue());
    json.writeStringField("SigningKeyID", root.keyId());
    json.writeStringField("ExternalTrustDomain", root.trustDomain().replace(".consul", ""));
    json.writeStringField("NotBefore", root.certificate().getNotBefore().toInstant().toString());
    json.writeStringField("NotAfter", root.certificate().getNotAfter().toInstant().toString());
    json.writeStringField("RootCert", root.pem());
    json.writeNullField("IntermediateCerts");
    json.writeBooleanField("Active", true);
    json.writeStringField("PrivateKeyType", "ec");
    json.writeNumberField("PrivateKeyBits", root.keyBits());
    json.writeNumberField("CreateIndex", root.index());
    json.writeNumberField("ModifyIndex", root.index());
    json.writeEndObject();
  }
}
