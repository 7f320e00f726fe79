package org.consulkv.server.catalog;

import org.consulkv.server.filter.Selectors;
import org.consulkv.state.catalog.CatalogQueries.Health;
import org.consulkv.state.catalog.CatalogQueries.Instance;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Proxy.Upstream;
import org.consulkv.state.catalog.Service;

/// The fields of nodes, services and checks that `?filter=` can select.
public final class CatalogSelectors {
  public static final Selectors<Node> NODE =
      Selectors.<Node>builder()
          .text("ID", Node::id)
          .text("Node", Node::name)
          .text("Address", Node::address)
          .text("Datacenter", Node::datacenter)
          .textMap("TaggedAddresses", Node::taggedAddresses)
          .textMap("Meta", Node::meta)
          .build();

  private static final Selectors<Service.Address> ADDRESS =
      Selectors.<Service.Address>builder()
          .text("Address", Service.Address::address)
          .number("Port", Service.Address::port)
          .build();

  private static final Selectors<Service.Weights> WEIGHTS =
      Selectors.<Service.Weights>builder()
          .number("Passing", Service.Weights::passing)
          .number("Warning", Service.Weights::warning)
          .build();

  private static final Selectors<MeshSettings> CONNECT =
      Selectors.<MeshSettings>builder().flag("Native", MeshSettings::connectNative).build();

  private static final Selectors<String> MODE =
      Selectors.<String>builder().text("Mode", mode -> mode).build();

  private static final Selectors<Proxy> OUTBOUND =
      Selectors.<Proxy>builder()
          .number("OutboundListenerPort", Proxy::outboundListenerPort)
          .flag("DialedDirectly", Proxy::dialedDirectly)
          .build();

  private static final Selectors<Upstream> UPSTREAM =
      Selectors.<Upstream>builder()
          .text("Datacenter", Upstream::datacenter)
          .text("DestinationName", Upstream::destinationName)
          .text("DestinationNamespace", upstream -> "")
          .text("DestinationType", Upstream::destinationType)
          .text("LocalBindAddress", Upstream::localBindAddress)
          .number("LocalBindPort", Upstream::localBindPort)
          .object("MeshGateway", Upstream::meshGateway, MODE)
          .build();

  private static final Selectors<Proxy> PROXY =
      Selectors.<Proxy>builder()
          .text("DestinationServiceID", Proxy::destinationServiceId)
          .text("DestinationServiceName", Proxy::destinationServiceName)
          .text("LocalServiceAddress", Proxy::localServiceAddress)
          .number("LocalServicePort", Proxy::localServicePort)
          .text("LocalServiceSocketPath", Proxy::localServiceSocketPath)
          .text("Mode", Proxy::mode)
          .object("MeshGateway", Proxy::meshGateway, MODE)
          .object("TransparentProxy", proxy -> proxy, OUTBOUND)
          .list("Upstreams", Proxy::upstreams, UPSTREAM)
          .build();

  /// A service without its node.
  public static final Selectors<Service> SERVICE =
      Selectors.<Service>builder()
          .text("Kind", Service::kind)
          .text("ID", Service::id)
          .text("Service", Service::name)
          .texts("Tags", Service::tags)
          .text("Address", Service::address)
          .map("TaggedAddresses", Service::taggedAddresses, ADDRESS)
          .textMap("Meta", Service::meta)
          .number("Port", Service::port)
          .text("SocketPath", Service::socketPath)
          .object("Weights", Service::weights, WEIGHTS)
          .flag("EnableTagOverride", Service::enableTagOverride)
          .object("Proxy", service -> service.mesh().proxy(), PROXY)
          .object("Connect", Service::mesh, CONNECT)
          .build();

  /// A service with the fields of its node, in one object.
  public static final Selectors<Instance> INSTANCE =
      Selectors.<Instance>builder()
          .text("ID", instance -> instance.node().id())
          .text("Node", instance -> instance.node().name())
          .text("Address", instance -> instance.node().address())
          .text("Datacenter", instance -> instance.node().datacenter())
          .textMap("TaggedAddresses", instance -> instance.node().taggedAddresses())
          .textMap("NodeMeta", instance -> instance.node().meta())
          .text("ServiceKind", instance -> instance.service().kind())
          .text("ServiceID", instance -> instance.service().id())
          .text("ServiceName", instance -> instance.service().name())
          .texts("ServiceTags", instance -> instance.service().tags())
          .text("ServiceAddress", instance -> instance.service().address())
          .map("ServiceTaggedAddresses", instance -> instance.service().taggedAddresses(), ADDRESS)
          .object("ServiceWeights", instance -> instance.service().weights(), WEIGHTS)
          .textMap("ServiceMeta", instance -> instance.service().meta())
          .number("ServicePort", instance -> instance.service().port())
          .text("ServiceSocketPath", instance -> instance.service().socketPath())
          .flag("ServiceEnableTagOverride", instance -> instance.service().enableTagOverride())
          .object("ServiceProxy", instance -> instance.service().mesh().proxy(), PROXY)
          .object("ServiceConnect", instance -> instance.service().mesh(), CONNECT)
          .build();

  public static final Selectors<Check> CHECK =
      Selectors.<Check>builder()
          .text("Node", Check::node)
          .text("CheckID", Check::id)
          .text("Name", Check::name)
          .text("Status", Check::status)
          .text("Notes", Check::notes)
          .text("Output", Check::output)
          .text("ServiceID", Check::serviceId)
          .text("ServiceName", Check::serviceName)
          .texts("ServiceTags", Check::serviceTags)
          .text("Type", Check::type)
          .text("Interval", Check::interval)
          .text("Timeout", Check::timeout)
          .number("ExposedPort", Check::exposedPort)
          .build();

  public static final Selectors<Health> HEALTH =
      Selectors.<Health>builder()
          .object("Node", Health::node, NODE)
          .object("Service", Health::service, SERVICE)
          .list("Checks", Health::checks, CHECK)
          .build();

  private CatalogSelectors() {}
}
