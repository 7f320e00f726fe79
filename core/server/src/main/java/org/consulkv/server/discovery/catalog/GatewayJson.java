package org.consulkv.server.discovery.catalog;

import static org.consulkv.server.format.json.FieldOption.OMIT_EMPTY;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.configentry.GatewayService;

/// The JSON of the services behind gateways.
public final class GatewayJson {
  public static final JsonMapping<GatewayService> SERVICE =
      JsonMapping.of(GatewayService.class)
          .field("Gateway", TEXT.inside("Name"))
          .field("Service", TEXT.inside("Name"))
          .field("GatewayKind")
          .field("Port", OMIT_EMPTY)
          .field("Protocol", OMIT_EMPTY)
          .field("Hosts", OMIT_EMPTY)
          .field("CAFile", OMIT_EMPTY)
          .field("CertFile", OMIT_EMPTY)
          .field("KeyFile", OMIT_EMPTY)
          .field("SNI", OMIT_EMPTY)
          .field("FromWildcard", OMIT_EMPTY)
          .field("CreateIndex", "index")
          .field("ModifyIndex", "index");

  /// The form from which Consul's agents configure gateways.
  public static final JsonMapping<GatewayService> LINK = SERVICE.field("AutoHostRewrite");

  private GatewayJson() {}
}
