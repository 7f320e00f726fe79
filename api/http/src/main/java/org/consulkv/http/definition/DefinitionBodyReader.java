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
    return request.decode(DefinitionBodyReader::readService).withDefaultToken(request.token());
  }

  private static ServiceDefinition readService(byte[] body) throws JsonDecodeException {
    ServiceDefinition read = ServiceDefinitionReader.read(JsonObject.of(JsonReader.read(body)));
    refuse(read.fault());
    return read;
  }

  /// @throws org.consulkv.server.engine.error.ApiException if the definition is malformed or
  ///   invalid
  public static CheckDefinition check(ApiRequest request) {
    return request.decode(DefinitionBodyReader::readCheck).withDefaultToken(request.token());
  }

  private static CheckDefinition readCheck(byte[] body) throws JsonDecodeException {
    JsonObject fields = JsonObject.of(JsonReader.read(body));
    CheckDefinition read = CheckJson.REQUEST.read(fields);
    boolean badStatus = CheckJson.hasInvalidStatus(fields);
    if (read.name().isEmpty()) {
      throw ApiRequest.badRequest("Missing check name");
    }
    if (badStatus) {
      throw ApiRequest.badRequest("Bad check status");
    }
    refuse(read.fault().map(fault -> "Invalid check: " + fault));
    return read.withDefaultId();
  }

  private static void refuse(Optional<String> fault) {
    if (fault.isPresent()) {
      throw ApiRequest.badRequest(fault.get());
    }
  }
}
