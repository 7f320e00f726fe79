package org.consulkv.server.discovery.catalog;

import static org.consulkv.server.format.json.FieldOption.AFTER_CONSUL_1_10;
import static org.consulkv.server.format.json.FieldOption.NO_FILTER;
import static org.consulkv.server.format.json.FieldOption.NULLABLE;
import static org.consulkv.server.format.json.FieldOption.NULL_AS_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.FieldOption.OUTPUT_ONLY;
import static org.consulkv.server.format.json.FieldOption.orElse;
import static org.consulkv.server.format.json.JsonTypes.DURATION;
import static org.consulkv.server.format.json.JsonTypes.NANOS;
import static org.consulkv.server.format.json.JsonTypes.UNSIGNED;

import java.time.Duration;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Locality;
import org.consulkv.state.catalog.Node;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;

/// The JSON of nodes, services and checks. All their other forms derive from these mappings: those
/// of [InstanceJson], of an agent, of definitions, of saved files and of Consul's snapshots.
/// `ModifyIndex` is read from requests, because transactions compare it.
public final class CatalogJson {
  private static final JsonType<Long> GO_DURATION =
      DURATION.as(Duration::ofNanos, Duration::toNanos);

  public static final JsonMapping<Locality> LOCALITY =
      JsonMapping.of(Locality.class).field("Region").field("Zone");

  public static final JsonMapping<Service.NamedPort> NAMED_PORT =
      JsonMapping.of(Service.NamedPort.class)
          .field("Name")
          .field("Port")
          .field("Default", "isDefault");

  public static final JsonMapping<Node> NODE =
      JsonMapping.of(Node.class)
          .field("ID")
          .field("Node", "name")
          .field("Address")
          .field("Datacenter")
          .field("TaggedAddresses", NULLABLE)
          .field("Meta", NULLABLE)
          .field("Locality", LOCALITY, orElse(Locality.NONE), OMIT_EMPTY, AFTER_CONSUL_1_10)
          .field("CreateIndex", NO_FILTER, OUTPUT_ONLY)
          .field("ModifyIndex", UNSIGNED, NO_FILTER);

  /// A node among the fields of another object.
  public static final JsonMapping<Node> FLAT_NODE =
      NODE.without("CreateIndex", "ModifyIndex").rename("Meta", "NodeMeta");

  public static final JsonMapping<Service.Address> ADDRESS =
      JsonMapping.of(Service.Address.class).field("Address").field("Port");

  public static final JsonMapping<Service.Weights> WEIGHTS =
      JsonMapping.of(Service.Weights.class).field("Passing").field("Warning");

  /// Only definitions use `SidecarService`.
  public static final JsonMapping<Service> CONNECT =
      JsonMapping.of(Service.class)
          .field("Native", "mesh.connectNative", OMIT_EMPTY)
          .accepts("SidecarService", "sidecar_service");

  /// A service without its node, in which missing tags are `null`.
  public static final JsonMapping<Service> STORED_SERVICE =
      JsonMapping.of(Service.class)
          .field("Kind", OMIT_EMPTY)
          .field("ID")
          .field("Service", "name")
          .field("Tags", NULLABLE)
          .field("Address")
          .field("TaggedAddresses", ADDRESS.map(), NULLABLE, OMIT_EMPTY)
          .field("Meta", NULLABLE)
          .field("Port", OMIT_EMPTY)
          .field("Ports", NAMED_PORT.list(), OMIT_EMPTY, AFTER_CONSUL_1_10)
          .field("SocketPath", OMIT_EMPTY)
          .field("Weights", WEIGHTS, orElse(Service.Weights.EQUAL))
          .field("EnableTagOverride")
          .field("Proxy", "mesh.proxy", ProxyJson.PROXY, orElse(Proxy.NONE))
          .group("Connect", CONNECT)
          .field("Locality", LOCALITY, orElse(Locality.NONE), OMIT_EMPTY, AFTER_CONSUL_1_10)
          .field("CreateIndex", NO_FILTER, OUTPUT_ONLY)
          .field("ModifyIndex", UNSIGNED, NO_FILTER);

  /// A service as most reads return it.
  public static final JsonMapping<Service> SERVICE = STORED_SERVICE.change("Tags", NULL_AS_EMPTY);

  /// Fields whose name ends in `Duration` are accepted but have no effect, as in Consul.
  public static final JsonMapping<Check.Definition> DEFINITION =
      JsonMapping.of(Check.Definition.class)
          .field("HTTP")
          .field("TLSServerName")
          .field("TLSSkipVerify")
          .field("Header", NULLABLE)
          .field("Method")
          .field("Body")
          .field("DisableRedirects")
          .field("TCP")
          .field("TCPUseTLS", AFTER_CONSUL_1_10)
          .field("UDP", AFTER_CONSUL_1_10)
          .field("H2PING")
          .field("H2PingUseTLS", AFTER_CONSUL_1_10)
          .field("Interval", "intervalNanos", GO_DURATION)
          .field("OutputMaxSize")
          .field("Timeout", "timeoutNanos", GO_DURATION)
          .field("DeregisterCriticalServiceAfter", "deregisterAfterNanos", GO_DURATION)
          .field("ScriptArgs")
          .field("DockerContainerID")
          .field("Shell")
          .field("GRPC")
          .field("GRPCUseTLS")
          .field("OSService", AFTER_CONSUL_1_10)
          .field("AliasNode")
          .field("AliasService")
          .field("TTL", "ttlNanos", NANOS.as(Duration::ofNanos, Duration::toNanos))
          .field("SessionName", AFTER_CONSUL_1_10)
          .changeAll(_ -> OMIT_EMPTY)
          .accepts("IntervalDuration", "TimeoutDuration", "DeregisterCriticalServiceAfterDuration");

  /// A check in which missing tags are `null`.
  public static final JsonMapping<Check> STORED_CHECK =
      JsonMapping.of(Check.class)
          .field("Node")
          .field("CheckID", "id")
          .field("Name")
          .field("Status")
          .field("Notes")
          .field("Output")
          .field("ServiceID")
          .field("ServiceName")
          .field("ServiceTags", NULLABLE)
          .field("Type")
          .field("Interval")
          .field("Timeout")
          .field("ExposedPort")
          .field("Definition", DEFINITION, orElse(Check.Definition.NONE), NO_FILTER)
          .field("CreateIndex", NO_FILTER, OUTPUT_ONLY)
          .field("ModifyIndex", UNSIGNED, NO_FILTER);

  /// A check as most reads return it.
  public static final JsonMapping<Check> CHECK = STORED_CHECK.change("ServiceTags", NULL_AS_EMPTY);

  private CatalogJson() {}
}
