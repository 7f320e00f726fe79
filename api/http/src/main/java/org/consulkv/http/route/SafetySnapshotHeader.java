package org.consulkv.http.route;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Response.HeaderName;
import org.consulkv.server.engine.safety.SafetySnapshot;

/// Reports a [SafetySnapshot] in a header, because the bodies are Consul's. The value has the form
/// of a query string.
public final class SafetySnapshotHeader {
  public static final String NAME = "X-Consul-Safety-Snapshot";

  private static final HeaderName HEADER = HeaderName.of(NAME);

  private SafetySnapshotHeader() {}

  public static Response add(Response reply, SafetySnapshot snapshot) {
    return switch (snapshot) {
      case SafetySnapshot.Saved(String server, String file, int earlier) ->
          reply.header(
              HEADER,
              "status=saved"
                  + field("server", server)
                  + field("file", file)
                  + field("earlier", Integer.toString(earlier)));
      case SafetySnapshot.Failed(String server, String error) ->
          reply.header(HEADER, "status=failed" + field("server", server) + field("error", error));
      case SafetySnapshot.Empty _ -> reply.header(HEADER, "status=empty");
      case SafetySnapshot.Unreported _ -> reply;
    };
  }

  private static String field(String name, String value) {
    return value.isEmpty()
        ? ""
        : "&" + name + "=" + URLEncoder.encode(value, UTF_8).replace("%2F", "/");
  }
}
