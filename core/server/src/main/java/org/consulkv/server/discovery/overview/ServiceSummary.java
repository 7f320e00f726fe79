package org.consulkv.server.discovery.overview;

import static org.consulkv.server.format.json.FieldOption.EMPTY_AS_NULL;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.FLAG;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.INT64;
import static org.consulkv.server.format.json.JsonTypes.TEXT;
import static org.consulkv.server.format.json.JsonTypes.TEXTS;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.server.discovery.catalog.CatalogPermissions;
import org.consulkv.server.discovery.catalog.CheckSecrets;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Snapshot;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.radix.WatchSet;

/// The instances of a service, which its JSON summarizes.
///
/// @param proxies the proxies that the service mesh uses to reach it
public record ServiceSummary(
    String name, String datacenter, List<Health> instances, List<Instance> proxies) {
  /// The fields about gateways are always empty.
  public static final JsonMapping<ServiceSummary> JSON =
      JsonMapping.of(ServiceSummary.class)
          .computed("Kind", TEXT, ServiceSummary::kind, OMIT_EMPTY)
          .field("Name")
          .field("Datacenter")
          .computed("Tags", TEXTS, it -> it.distinct(ServiceSummary::tags), EMPTY_AS_NULL)
          .computed(
              "Nodes", TEXTS, it -> it.distinct(one -> Stream.of(one.node().name())), EMPTY_AS_NULL)
          .computed(
              "ExternalSources", TEXTS, it -> it.distinct(ServiceSummary::source), EMPTY_AS_NULL)
          .computed("InstanceCount", INT32, it -> it.instances.size())
          .computed("ChecksPassing", INT64, it -> it.checks(Check.PASSING))
          .computed("ChecksWarning", INT64, it -> it.checks(Check.WARNING))
          .computed("ChecksCritical", INT64, it -> it.checks(Check.CRITICAL))
          .group("GatewayConfig", JsonMapping.of(ServiceSummary.class))
          .computed("TransparentProxy", FLAG, ServiceSummary::hasTransparentProxy)
          .computed("ConnectedWithProxy", FLAG, it -> !it.proxies.isEmpty())
          .computed("ConnectedWithGateway", FLAG, _ -> false);

  /// The summary contains only what the caller may read.
  static final ResultFilter<List<ServiceSummary>> READABLE =
      ResultFilter.of(ServiceSummary::readable, Resource.NODE, Resource.SERVICE);

  private static List<ServiceSummary> readable(Authorizer caller, List<ServiceSummary> all) {
    List<ServiceSummary> readable =
        all.stream()
            .map(service -> service.readableBy(caller))
            .filter(service -> !service.instances.isEmpty())
            .toList();
    return readable.equals(all) ? all : readable;
  }

  public static ServiceSummary of(Snapshot snapshot, String name, String datacenter) {
    return new ServiceSummary(
        name, datacenter, instancesOf(snapshot, name), proxiesOf(snapshot, name));
  }

  static List<Health> instancesOf(Snapshot snapshot, String name) {
    return CheckSecrets.instances(
        CheckSecrets.READER, CatalogQueries.health(snapshot, WatchSet.NONE, name).value());
  }

  static List<Instance> proxiesOf(Snapshot snapshot, String name) {
    return CatalogQueries.connectNodes(snapshot, WatchSet.NONE, name).value().stream()
        .filter(instance -> instance.service().kind().equals(Service.PROXY))
        .toList();
  }

  public ServiceSummary readableBy(Authorizer caller) {
    return new ServiceSummary(
        name,
        datacenter,
        ResultFilter.readable(caller, instances, CatalogPermissions::mayRead),
        ResultFilter.readable(caller, proxies, CatalogPermissions::mayRead));
  }

  public boolean hasTransparentProxy() {
    return proxies.stream()
        .anyMatch(it -> it.service().mesh().proxy().mode().equals("transparent"));
  }

  private String kind() {
    return instances.isEmpty() ? "" : instances.getLast().service().kind();
  }

  private List<String> distinct(Function<Health, Stream<String>> values) {
    return instances.stream().flatMap(values).distinct().sorted().toList();
  }

  private static Stream<String> tags(Health instance) {
    List<String> tags = instance.service().tags();
    return tags == null ? Stream.empty() : tags.stream();
  }

  private static Stream<String> source(Health instance) {
    Map<String, String> meta = instance.service().meta();
    String source = meta == null ? "" : meta.getOrDefault("external-source", "");
    return source.isEmpty() ? Stream.empty() : Stream.of(source);
  }

  /// Counts a check of a node once, although it applies to all instances on the node.
  private long checks(String status) {
    return instances.stream()
        .flatMap(instance -> instance.checks().stream())
        .filter(check -> check.status().equals(status))
        .map(check -> OrderedKey.of(check.node(), check.id()))
        .distinct()
        .count();
  }
}
