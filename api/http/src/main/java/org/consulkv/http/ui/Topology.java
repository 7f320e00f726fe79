package org.consulkv.http.ui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consulkv.base.text.FoldedName;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.intention.Intention;
import org.consulkv.server.intention.IntentionQueries;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogTables;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigQueries;
import org.consulkv.state.configentry.ConfigTable;
import org.consulkv.state.radix.WatchSet;

/// The registered services that a service calls and is called by, according to the upstreams of
/// proxies and the entries of ingress gateways.
///
/// @param filtered whether the caller's permissions have removed something
record Topology(
    String protocol,
    boolean transparentProxy,
    List<Link> upstreams,
    List<Link> downstreams,
    boolean filtered) {
  static final ResultFilter<Topology> READABLE =
      ResultFilter.of(
          (caller, topology) -> topology.readableBy(caller), Resource.NODE, Resource.SERVICE);

  /// @param intention decides about the connection; empty if the default policy does
  record Link(ServiceInstances service, Optional<Intention> intention) {}

  private Topology readableBy(Authorizer caller) {
    List<Link> up = readable(caller, upstreams);
    List<Link> down = readable(caller, downstreams);
    return up.equals(upstreams) && down.equals(downstreams)
        ? this
        : new Topology(protocol, transparentProxy, up, down, true);
  }

  private static List<Link> readable(Authorizer caller, List<Link> links) {
    return links.stream()
        .map(link -> new Link(link.service.readableBy(caller), link.intention))
        .filter(link -> !link.service.instances().isEmpty())
        .toList();
  }

  record Query(String service, String datacenter, boolean defaultAllow, boolean pretty)
      implements BlockingQuery<ReadResult<Topology>> {
    @Override
    public Indexed<ReadResult<Topology>> evaluate(Snapshot snapshot, WatchSet watches) {
      Map<String, Set<String>> calls = calls(snapshot, watches);
      List<Link> up = new ArrayList<>();
      List<Link> down = new ArrayList<>();
      for (String callee : calls.getOrDefault(service, Set.of())) {
        up.add(
            new Link(
                ServiceInstances.of(snapshot, callee),
                IntentionQueries.deciding(snapshot, watches, service, callee)));
      }
      calls.forEach((caller, callees) -> {
        if (callees.contains(service)) {
          down.add(
              new Link(
                  ServiceInstances.of(snapshot, caller),
                  IntentionQueries.deciding(snapshot, watches, caller, service)));
        }
      });
      up.removeIf(link -> link.service.instances().isEmpty());
      down.removeIf(link -> link.service.instances().isEmpty());
      var topology =
          new Topology(
              ConfigQueries.protocol(snapshot, watches, service),
              ServiceInstances.of(snapshot, service).summary().hasTransparentProxy(),
              List.copyOf(up),
              List.copyOf(down),
              false);
      long index =
          Math.max(UiReads.index(snapshot, watches), snapshot.lastIndex(ConfigTable.TABLE));
      return new Indexed<>(
          index, new ReadResult<>(topology, ResponseFormat.json(this::write), pretty));
    }

    /// The services of this datacenter that each service calls.
    private Map<String, Set<String>> calls(Snapshot snapshot, WatchSet watches) {
      Map<String, Set<String>> calls = new TreeMap<>(FoldedName.ORDER);
      for (Service instance :
          snapshot.everything(CatalogTables.SERVICE_ID, WatchSet.NONE).toList()) {
        if (!instance.kind().equals(Service.PROXY)) {
          continue;
        }
        Proxy proxy = instance.mesh().proxy();
        for (Proxy.Upstream upstream : proxy.upstreams()) {
          if (!upstream.destinationType().equals("prepared_query")
              && List.of("", datacenter).contains(upstream.datacenter())) {
            calls
                .computeIfAbsent(
                    proxy.destinationServiceName(), _ -> new TreeSet<>(FoldedName.ORDER))
                .add(upstream.destinationName());
          }
        }
      }
      for (ConfigEntry gateway :
          ConfigQueries.list(snapshot, watches, ConfigEntry.INGRESS_GATEWAY).value()) {
        calls
            .computeIfAbsent(gateway.name(), _ -> new TreeSet<>(FoldedName.ORDER))
            .addAll(TopologyRoutes.servicesOf(snapshot, watches, gateway.name()).value());
      }
      return calls;
    }

    private void write(JsonGenerator json, Topology topology) throws IOException {
      json.writeStartObject();
      json.writeStringField("Protocol", topology.protocol);
      json.writeBooleanField("TransparentProxy", topology.transparentProxy);
      writeLinks(json, "Upstreams", topology.upstreams);
      writeLinks(json, "Downstreams", topology.downstreams);
      json.writeBooleanField("FilteredByACLs", topology.filtered);
      json.writeEndObject();
    }

    private void writeLinks(JsonGenerator json, String name, List<Link> links) throws IOException {
      json.writeArrayFieldStart(name);
      for (Link link : links) {
        json.writeStartObject();
        UiJson.serviceFields(json, link.service.summary(), datacenter);
        json.writeObjectFieldStart("Intention");
        json.writeBooleanField("DefaultAllow", defaultAllow);
        json.writeBooleanField(
            "Allowed", link.intention.map(Intention::allowsConnection).orElse(defaultAllow));
        json.writeBooleanField(
            "HasPermissions",
            link.intention.filter(it -> it.fields().has("Permissions")).isPresent());
        json.writeEndObject();
        json.writeEndObject();
      }
      json.writeEndArray();
    }
  }
}
