package org.consulkv.http.connect;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.consulkv.http.connect.ConnectRequests.guarded;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.stream.Collectors;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.Route;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.connect.PublicCertificate;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.json.Json;
import org.consulkv.server.text.GoNumberParser;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.connect.ServiceCa;
import org.consulkv.state.radix.WatchSet;

/// The roots of the certificate authority for services.
public final class RootRoutes {
  private static final ResponseFormat<ServiceCa> JSON = ResponseFormat.json(RootRoutes::writeRoots);

  private final ReadHandler reading;
  private final CaAccess ca;

  public RootRoutes(ReadHandler reading, CaAccess ca) {
    this.reading = reading;
    this.ca = ca;
  }

  public void addTo(Routes routes) {
    for (String path : List.of("/v1/connect/ca/roots", "/v1/agent/connect/ca/roots")) {
      routes
          .at(path)
          .onBlockingGet(Guard.NONE, guarded(ca.routing(), this::get))
          .with(Route.Trait.ERRORS_CARRY_META);
    }
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    var query = new Roots(wantsPem(call), call.pretty());
    ca.whenCreated(call, () -> reading.answerPublic(call, options, query));
  }

  private static boolean wantsPem(ApiCall call) {
    String value = call.query().first("pem");
    try {
      return value.isEmpty() ? call.query().has("pem") : GoNumberParser.bool("pem", value);
    } catch (ApiException e) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST, "The 'pem' query parameter must be a boolean value", e);
    }
  }

  private record Roots(boolean pem, boolean pretty)
      implements BlockingQuery<ReadResult<ServiceCa>> {
    @Override
    public Indexed<ReadResult<ServiceCa>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<ServiceCa> found = CaAccess.read(snapshot, watches);
      return new Indexed<>(
          found.index(),
          new ReadResult<>(found.value().publicPart(), pem ? new PemFormat() : JSON, pretty));
    }
  }

  private record PemFormat() implements ResponseFormat<ServiceCa> {
    @Override
    public int status(ServiceCa ca) {
      return 200;
    }

    @Override
    public byte[] headers(ServiceCa ca) {
      return "Content-Type: application/pem-certificate-chain\r\n".getBytes(US_ASCII);
    }

    @Override
    public long expectedBytes(ServiceCa ca) {
      return bundle(ca).length();
    }

    @Override
    public void write(ServiceCa ca, boolean pretty, OutputStream out) throws IOException {
      out.write(bundle(ca).getBytes(US_ASCII));
    }
  }

  /// Only roots: clients use the result as their trust store.
  private static String bundle(ServiceCa ca) {
    return ca.roots().stream().map(ServiceCa.Root::certificate).collect(Collectors.joining());
  }

  private static void writeRoots(JsonGenerator json, ServiceCa ca) throws IOException {
    json.writeStartObject();
    json.writeStringField("ActiveRootID", PublicCertificate.of(ca.activeRoot()).id());
    json.writeStringField("TrustDomain", ca.trustDomain());
    json.writeArrayFieldStart("Roots");
    for (ServiceCa.Root root : ca.roots()) {
      writeRoot(json, ca, root.certificate());
    }
    json.writeEndArray();
    json.writeEndObject();
  }

  private static void writeRoot(JsonGenerator json, ServiceCa ca, String pem) throws IOException {
    PublicCertificate root = PublicCertificate.of(pem);
    boolean active = pem.equals(ca.activeRoot());
    json.writeStartObject();
    json.writeStringField("ID", root.id());
    json.writeStringField("Name", "Consul CA Root Cert");
    json.writeFieldName("SerialNumber"); // clients decode it into 64 bits
    Json.unsigned(json, root.x509().getSerialNumber().longValue());
    json.writeStringField(
        "SigningKeyID", (active ? PublicCertificate.of(ca.signer().certificate()) : root).keyId());
    json.writeStringField("ExternalTrustDomain", ca.trustDomain().replace(".consul", ""));
    json.writeStringField("NotBefore", root.notBefore().toString());
    json.writeStringField("NotAfter", root.notAfter().toString());
    json.writeStringField("RootCert", pem);
    json.writeFieldName("IntermediateCerts");
    List<String> chain = ca.signer().chain();
    if (active && !chain.isEmpty()) {
      json.writeArray(chain.toArray(String[]::new), 0, chain.size());
    } else {
      json.writeNull();
    }
    json.writeBooleanField("Active", active);
    json.writeStringField("PrivateKeyType", root.keyType());
    json.writeNumberField("PrivateKeyBits", root.keyBits());
    json.writeNumberField("CreateIndex", ca.createIndex());
    json.writeNumberField("ModifyIndex", ca.modifyIndex());
    json.writeEndObject();
  }
}
