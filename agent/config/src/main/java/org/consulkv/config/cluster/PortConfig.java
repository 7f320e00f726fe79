package org.consulkv.config.cluster;

import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `ports`. A listener with port -1 is disabled.
public record PortConfig(
    int dns, int http, int https, int grpc, int grpcTls, int serfLan, int serfWan, int server) {

  public PortConfig {
    requirePort("ports.dns", dns);
    requirePort("ports.http", http);
    requirePort("ports.https", https);
    requirePort("ports.grpc", grpc);
    requirePort("ports.grpc_tls", grpcTls);
    requirePort("ports.serf_lan", serfLan);
    requirePort("ports.serf_wan", serfWan);
    requirePort("ports.server", server);
  }

  public static PortConfig of(ConfigValues values) {
    return new PortConfig(
        values.integer("ports.dns"),
        values.integer("ports.http"),
        values.integer("ports.https"),
        values.integer("ports.grpc"),
        values.integer("ports.grpc_tls"),
        values.integer("ports.serf_lan"),
        values.integer("ports.serf_wan"),
        values.integer("ports.server"));
  }

  private static void requirePort(String key, int port) {
    if (port < -1 || port > 65535) {
      throw new ConfigException(key + " cannot be " + port + ". Must be -1 (off) or up to 65535");
    }
  }
}
