package org.consulkv.http.cluster.operator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.consulkv.http.listener.PendingResponse;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.Subrequest;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.http.route.Route;
import org.consulkv.http.route.RouteGuard;
import org.consulkv.http.route.Routes;
import org.consulkv.http.schema.ApiType;
import org.consulkv.http.schema.Parameter;
import org.consulkv.membership.coordinate.DatacenterCoordinates;
import org.consulkv.server.discovery.overview.Usage;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.Json;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.server.format.json.JsonObject;
import org.consulkv.server.format.json.JsonReader;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.format.text.GoNumberParser;

/// `/v1/operator/usage`. With `?global`, it sends the same request to each datacenter in turn, so
/// that each checks the caller's token. Only the read of this datacenter can block.
public final class UsageRoute {
  private static final String PATH = "/v1/operator/usage";
  private static final JsonType<Map<String, Usage>> BY_DATACENTER = Usage.JSON.map();
  private static final Set<String> NOT_REPEATED = Set.of("global", "dc", "datacenter", "index");

  private final ReadHandler reading;
  private final String datacenter;
  private final Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters;
  private final ResponseFormat<Usage> local;

  public UsageRoute(
      ReadHandler reading,
      String datacenter,
      Supplier<CompletableFuture<List<DatacenterCoordinates>>> datacenters) {
    this.reading = reading;
    this.datacenter = datacenter;
    this.datacenters = datacenters;
    local =
        ResponseFormat.json(
            (json, usage) -> BY_DATACENTER.inside("Usage").write(json, Map.of(datacenter, usage)));
  }

  public void addTo(Routes routes) {
    routes
        .at(PATH)
        .with(Route.Trait.FOR_OPERATORS)
        .onBlockingGet(RouteGuard.OPERATOR_READ, this::get)
        .describe("readUsage", "Count the nodes, services and instances", ApiType.DATACENTER_USAGE)
        .takes(Parameter.GLOBAL);
  }

  private void get(ApiRequest request) {
    String global = request.query().value(Parameter.GLOBAL).orElse("false");
    if (!global.isEmpty() && !GoNumberParser.bool("global", global)) {
      reading.answer(request, new Usage.Count(), local);
      return;
    }
    request.passes().requireDatacenter();
    long index = ReadOptions.of(request).index();
    request.follow(
        read(request, "index=" + index),
        own -> {
          if (own.status() != 200) {
            request.send(own);
            return;
          }
          var total = new Total(request, own);
          request.follow(
              datacenters.get(),
              all ->
                  total.add(
                      all.stream()
                          .map(DatacenterCoordinates::datacenter)
                          .filter(it -> !it.equals(datacenter))
                          .toList()));
        });
  }

  private static CompletableFuture<Response> read(ApiRequest request, String parameter) {
    var response = new CompletableFuture<Response>();
    request.readFor(
        PATH + "?" + parameter + "&" + request.query().rawWithout(NOT_REPEATED),
        new Subrequest(request.exchange()) {
          @Override
          public void send(Response reply) {
            response.complete(reply);
          }

          @Override
          public void setPending(PendingResponse answer) {
            request.exchange().setPending(answer);
          }
        });
    return response;
  }

  /// The usage of the datacenters that have answered.
  ///
  /// Threading: the event loop of the request.
  private static final class Total {
    private final ApiRequest request;
    private final Response reply;
    private final Map<String, Usage> usage = new TreeMap<>();

    /// @param own the response of this datacenter, whose headers are kept
    Total(ApiRequest request, Response own) {
      this.request = request;
      reply = Response.of(200).headerLines(own.lines());
      merge(own.takeBody());
    }

    /// Asks these datacenters, and then responds.
    void add(List<String> remaining) {
      if (remaining.isEmpty()) {
        request.send(
            reply.body(
                Json.bytes(
                    request.head().pretty(),
                    json -> BY_DATACENTER.inside("Usage").write(json, usage))));
        return;
      }
      String name = remaining.getFirst();
      request.follow(
          read(request, "dc=" + URLEncoder.encode(name, UTF_8)),
          response -> {
            byte[] body = response.takeBody();
            if (response.status() != 200) {
              throw new ApiException(
                  response.status() == 403 ? ErrorKind.FORBIDDEN : ErrorKind.REFUSED,
                  new String(body, UTF_8) + " (in datacenter " + name + ")");
            }
            merge(body);
            add(remaining.subList(1, remaining.size()));
          });
    }

    private void merge(byte[] body) {
      try {
        usage.putAll(BY_DATACENTER.read(JsonObject.of(JsonReader.read(body)), "Usage"));
      } catch (JsonDecodeException e) {
        throw new ApiException(
            ErrorKind.REFUSED, "malformed usage of a datacenter: " + e.getMessage(), e);
      }
    }
  }
}
