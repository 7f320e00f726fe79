package org.consulkv.http.definition;

import java.util.Optional;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.config.definition.CheckJson;
import org.consulkv.config.definition.ServiceDefinition;
import org.consulkv.config.definition.ServiceDefinitionReader;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;

/// Reads and validates the definitions of services and checks in request bodies.
public final class DefinitionBodyReader {
  private DefinitionBodyReader() {}

  /// @throws org.consulkv.server.engine.error.ApiException if the definition is malformed or
  ///   invalid
  public static ServiceDefinition service(ApiRequest request) {
    ServiceDefinition read =
        request.decode(
            bytes -> ServiceDefinitionReader.read(JsonObject.of(JsonReader.read(bytes))));
    refuse(read.fault());
    return read.withDefaultToken(request.token());
  }

  /// @throws org.consulkv.server.engine.error.ApiException if the definition is malformed or
  ///   invalid
  public static CheckDefinition check(ApiRequest request) {
    CheckDefinition read;
    boolean badStatus;
    try {
      JsonObject fields = JsonObject.of(JsonReader.read(request.body()));
      read = CheckJson.REQUEST.read(fields);
      badStatus = CheckJson.hasInvalidStatus(fields);
    } catch (JsonDecodeException e) {
      throw ApiRequest.badRequest("Request decode failed: " + e.getMessage());
    }
    if (read.name().isEmpty()) {
      throw ApiRequest.badRequest("Missing check name");
    }
    if (badStatus) {
      throw ApiRequest.badRequest("Bad check status");
    }
    refuse(read.fault().map(fault -> "Invalid check: " + fault));
    return read.withDefaultId().withDefaultToken(request.token());
  }

  private static void refuse(Optional<String> fault) {
    if (fault.isPresent()) {
      throw ApiRequest.badRequest(fault.get());
    }
  }
}
