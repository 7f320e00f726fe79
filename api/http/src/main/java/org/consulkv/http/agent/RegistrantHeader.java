package org.consulkv.http.agent;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.state.catalog.Registrant;

/// The header with which a process names itself in the requests about its own instance.
final class RegistrantHeader {
  private static final String NAME = "X-Consul-Registrant";
  private static final Pattern FORMAT = Pattern.compile("([1-9][0-9]{0,17})(; ?takeover)?");

  static final Route.RequestHeader DESCRIPTION =
      new Route.RequestHeader(
          NAME,
          "Identifies the process by the microseconds since 1970 at which it began to register. Its"
              + " first attempt adds \"; takeover\". Status 409 means that a later process has the"
              + " service ID.");

  private RegistrantHeader() {}

  /// Returns empty if the header is missing or malformed, for routes that may ignore it.
  static String idOf(ApiRequest request) {
    Matcher parts = FORMAT.matcher(request.header(NAME));
    return parts.matches() ? parts.group(1) : "";
  }

  /// @throws ApiException if the header is malformed
  static Registrant of(ApiRequest request) {
    String value = request.header(NAME);
    if (value.isEmpty()) {
      return Registrant.UNKNOWN;
    }
    Matcher parts = FORMAT.matcher(value);
    if (!parts.matches()) {
      throw ApiRequest.badRequest(
          "Invalid "
              + NAME
              + ": write a positive number of up to 18 digits, and optionally \"; takeover\"");
    }
    return new Registrant(Long.parseLong(parts.group(1)), parts.group(2) != null);
  }
}
