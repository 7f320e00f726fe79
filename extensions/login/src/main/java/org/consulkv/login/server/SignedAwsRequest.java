package org.consulkv.login.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.net.Ascii;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonReader;
import tools.jackson.databind.JsonNode;

/// A `POST` request to AWS that a client has signed, for a server to send. Nothing in it is
/// trusted.
///
/// @param headers by their names in lower case
record SignedAwsRequest(String url, Map<String, String> headers, String body) {
  private static final String ENTITY = "x-consul-iam-getentity-";

  /// Strict, so that AWS cannot find another list of signed headers in the same text.
  private static final Pattern AUTHORIZATION =
      Pattern.compile(
          "AWS4-HMAC-SHA256 Credential=[\\w/-]+, ?SignedHeaders=([a-z0-9;_-]+), ?Signature=\\w+");

  /// Reads the request `sts:GetCallerIdentity` from a bearer token.
  static SignedAwsRequest parse(String bearerToken) throws LoginException {
    JsonNode token = json(bearerToken);
    return of(
        token.path("iam_http_request_method").asString(""),
        decoded(token, "iam_request_url"),
        decoded(token, "iam_request_headers"),
        decoded(token, "iam_request_body"));
  }

  /// The request `iam:GetRole` or `iam:GetUser` in the headers of this one.
  SignedAwsRequest entityRequest() throws LoginException {
    if (!headers.containsKey(ENTITY + "method")) {
      throw new LoginException("the auth method needs a login with -aws-include-entity");
    }
    return of(
        header(ENTITY + "method"),
        header(ENTITY + "url"),
        header(ENTITY + "headers"),
        header(ENTITY + "body"));
  }

  private static SignedAwsRequest of(String method, String url, String headers, String body)
      throws LoginException {
    if (!method.equals("POST")) {
      throw new LoginException("the bearer token must have a POST request");
    }
    Map<String, String> byName = new TreeMap<>();
    for (Map.Entry<String, JsonNode> header : json(headers).properties()) {
      JsonNode values = header.getValue();
      JsonNode value = values.isArray() && values.size() == 1 ? values.get(0) : values;
      if (!value.isString()
          || byName.put(Ascii.lower(header.getKey()), value.asString("")) != null) {
        throw new LoginException("each header in the bearer token must have one value");
      }
    }
    // The HTTP client sets these itself.
    byName.keySet().removeAll(Set.of("host", "content-length"));
    return new SignedAwsRequest(url, byName, body);
  }

  private static JsonNode json(String text) throws LoginException {
    try {
      return JsonReader.read(text.getBytes(UTF_8));
    } catch (JsonDecodeException _) {
      throw new LoginException("the bearer token has malformed JSON");
    }
  }

  private static String decoded(JsonNode token, String field) throws LoginException {
    try {
      return new String(Base64.getDecoder().decode(token.path(field).asString("")), UTF_8);
    } catch (IllegalArgumentException _) {
      throw new LoginException(field + " in the bearer token is not Base64");
    }
  }

  /// Empty if the request lacks it.
  String header(String name) {
    return headers.getOrDefault(name, "");
  }

  /// Whether the signature covers this header.
  boolean signs(String name) {
    Matcher signature = AUTHORIZATION.matcher(header("authorization"));
    return signature.matches() && List.of(signature.group(1).split(";", -1)).contains(name);
  }

  /// The parameters of the body in alphabetical order.
  String sortedBody() {
    return Stream.of(body.split("&", -1)).sorted().collect(Collectors.joining("&"));
  }

  /// Omits the headers, which are credentials.
  @Override
  public String toString() {
    return "SignedAwsRequest[]";
  }
}
