package org.consulkv.consulrpc.route;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import org.consulkv.config.definition.ProxyDefaults;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.Headers;
import org.consulkv.server.format.json.Json;
import org.consulkv.state.configentry.ConfigEntry;
import org.jspecify.annotations.Nullable;

/// Writes the defaults that an agent merges into the registration of a proxy or gateway.
///
/// @param service the one that the proxy is for
/// @param mode of the proxy as it was registered
/// @param gateway the mode in which the proxy uses mesh gateways, as it was registered

record ServiceConfigFormat(String service, List<String> upstreams, String mode, String gateway)
    implements ResponseFormat<List<ConfigEntry>> {
  @Override
  public int status(List<ConfigEntry> entries) {
    return 200;
  }

  @Override
  public byte[] headers(List<ConfigEntry> entries) {
    return Headers.JSON;
  }

  @Override
  public long expectedBytes(List<ConfigEntry> entries) {
    return JSON_BYTES + ELEMENT_BYTES * upstreams.size();
  }

  @Override
  public void write(List<ConfigEntry> entries, boolean pretty, OutputStream out)
      throws IOException {
    Map<String, @Nullable Object> resolved =
        ProxyDefaults.of(entries).resolve(service, upstreams, mode, gateway);
    Json.write(out, pretty, json -> Json.value(json, resolved));
  }
}
