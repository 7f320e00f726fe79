package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.server.discovery.coordinate.CoordinateJson;
import org.consulkv.server.discovery.query.QueryJson;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.security.acl.AclJson;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.junit.jupiter.api.Named;

/// The bodies of requests. Those that would start checks or contact other hosts are only decoded.
public class JsonBodyFuzzTest extends FuzzTarget {
  private final DirectApi api;

  public JsonBodyFuzzTest() throws IOException {
    api = new DirectApi();
  }

  @Override
  protected void decode(byte[] input) throws Exception {
    Named named = Named.of(input);
    byte[] body = named.content().shared();
    switch (named.name()) {
      case "service" ->
          attempt(
              JsonDecodeException.class,
              () -> ServiceDefinitionReader.read(JsonObject.of(JsonReader.read(body))).fault());
      case "check" ->
          attempt(JsonDecodeException.class, () -> CheckJson.REQUEST.read(body).fault());
      case "auth-method" -> roundTrip(AclJson.AUTH_METHOD, body);
      case "coordinate" -> roundTrip(CoordinateJson.NODE, body);
      case "query" -> roundTrip(QueryJson.QUERY, body);
      default -> api.send(input);
    }
  }

  private static <T> void roundTrip(JsonMapping<T> mapping, byte[] body) throws Exception {
    attempt(
        JsonDecodeException.class,
        () -> mapping.read(body),
        value -> {
          // The first copy replaces unpaired surrogates.
          T copy = mapping.read(mapping.bytes(value));
          assertThat(mapping.read(mapping.bytes(copy))).isEqualTo(copy);
        });
  }
}
