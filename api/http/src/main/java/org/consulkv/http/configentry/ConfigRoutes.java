package org.consulkv.http.configentry;

import java.util.List;
import java.util.OptionalLong;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.Guard;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.call.Routes;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.access.Denial;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.configentry.ConfigEntries;
import org.consulkv.server.error.ApiException;
import org.consulkv.server.error.ErrorKind;
import org.consulkv.server.intention.IntentionWrites;
import org.consulkv.server.json.JsonDecodeException;
import org.consulkv.server.text.GoNumberParser;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// `/v1/config`.
public final class ConfigRoutes {
  private final ReadHandler reading;
  private final ConfigEntries entries;
  private final RequestRouting routing;

  public ConfigRoutes(ReadHandler reading, ConfigEntries entries, RequestRouting routing) {
    this.reading = reading;
    this.entries = entries;
    this.routing = routing;
  }

  public void addTo(Routes routes) {
    routes.at("/v1/config").on("PUT", Guard.DECIDED_BY_ENDPOINT, routing.inPrimary(this::put));
    routes
        .at("/v1/config/")
        .onBlockingGet(Guard.rule("service:read", ConfigRoutes::requireRead), this::get)
        .on("DELETE", Guard.DECIDED_BY_ENDPOINT, routing.inPrimary(this::delete));
  }

  private void put(ApiCall call) {
    Fields body;
    try {
      body = ConfigJson.read(call.body());
    } catch (JsonDecodeException e) {
      throw ApiCall.badRequest("Bad request: Request decoding failed: " + e.getMessage());
    }
    OptionalLong expectedIndex = expectedIndex(call.query().first("cas"));
    routing.require(call);
    ConfigEntry entry = ConfigEntries.parse(body);
    call.auditResources(() -> List.of(entry.kind() + ":" + entry.name()));
    require(ConfigPermissions.mayWrite(call.authorizer(), entry.kind(), entry.name()));
    require(ConfigPermissions.mayReadTargets(call.authorizer(), entry));
    reading.afterBarrier(
        call,
        ReadOptions.PLAIN,
        () -> {
          IntentionWrites.requireMatchingProtocol(reading.snapshot(), entry);
          call.follow(
              entries.put(entry, expectedIndex, call.authorizer()),
              written -> call.json(json -> json.writeBoolean(written)));
        });
  }

  private static OptionalLong expectedIndex(String cas) {
    return cas.isEmpty()
        ? OptionalLong.empty()
        : OptionalLong.of(GoNumberParser.unsigned("cas", cas));
  }

  /// Requires permission for a single entry. Lists are filtered instead.
  private static void requireRead(ApiCall call) {
    String path = call.restText();
    int slash = path.indexOf('/');
    require(
        slash < 0
            || slash == path.length() - 1
            || ConfigPermissions.mayRead(
                call.authorizer(), path.substring(0, slash), path.substring(slash + 1)));
  }

  private static void require(boolean allowed) {
    if (!allowed) {
      throw new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE);
    }
  }

  private void get(ApiCall call) {
    ReadOptions options = reading.options(call);
    String path = call.restText();
    int slash = path.indexOf('/');
    String kind = slash < 0 ? path : path.substring(0, slash);
    if (!kind.isEmpty()) {
      ConfigEntries.requireKind(kind, ErrorKind.REFUSED);
    }
    String name = slash < 0 ? "" : path.substring(slash + 1);
    if (name.isEmpty()) {
      reading.answer(
          call, options, new ConfigReads.OfKind(kind, call.pretty()), ConfigPermissions.READABLE);
    } else {
      reading.answer(
          call, options, new ConfigReads.One(kind, name, call.pretty()), ResultFilter.none());
    }
  }

  private void delete(ApiCall call) {
    String path = call.restText();
    int slash = path.indexOf('/');
    if (slash <= 0 || slash == path.length() - 1) {
      throw new ApiException(ErrorKind.NOT_FOUND, "Must provide both a kind and name to delete");
    }
    String kind = path.substring(0, slash);
    ConfigEntries.requireKind(kind, ErrorKind.BAD_REQUEST);
    routing.require(call);
    String name = path.substring(slash + 1);
    require(ConfigPermissions.mayWrite(call.authorizer(), kind, name));
    call.follow(
        entries.delete(kind, name, call.authorizer()),
        _ -> call.json(json -> ConfigJson.write(json, Fields.NONE)));
  }
}
