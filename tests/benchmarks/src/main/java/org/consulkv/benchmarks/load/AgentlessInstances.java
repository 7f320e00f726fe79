package org.consulkv.benchmarks.load;

import java.nio.ByteBuffer;
import java.util.Locale;

/// The requests about numbered agentless instances, each with a TTL check. A service has 100.
final class AgentlessInstances {
  /// The setting, as a field of the configuration.
  static final String SETTING = "\"agentless\": {\"enabled\": true}, ";

  static final int PER_SERVICE = 100;

  private AgentlessInstances() {}

  static String service(int instance) {
    return "service-" + instance / PER_SERVICE;
  }

  static String id(int instance) {
    return service(instance) + "-" + instance;
  }

  /// @param status of the check, until the first heartbeat
  static ByteBuffer registration(int instance, int port, String ttl, String status) {
    return Requests.putOnce(
        "/v1/agent/service/register",
        String.format(
            Locale.ROOT,
            "{\"ID\":\"%s\",\"Name\":\"%s\",\"Address\":\"10.%d.%d.%d\",\"Port\":%d,"
                + "\"Tags\":[\"v1\"],\"Check\":{\"TTL\":\"%s\",\"Status\":\"%s\"}}",
            id(instance),
            service(instance),
            (instance >> 16) & 255,
            (instance >> 8) & 255,
            instance & 255,
            port,
            ttl,
            status));
  }

  /// @param verb `pass`, `warn` or `fail`
  static ByteBuffer heartbeat(int instance, String verb) {
    return Requests.putOnce("/v1/agent/check/" + verb + "/service:" + id(instance), "");
  }

  static ByteBuffer deregistration(int instance) {
    return Requests.putOnce("/v1/agent/service/deregister/" + id(instance), "");
  }
}
