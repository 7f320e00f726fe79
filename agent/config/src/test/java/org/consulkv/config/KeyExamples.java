package org.consulkv.config;

import java.util.Map;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.config.KeySpec;

/// A valid value for each key that differs from its default, in HCL.
final class KeyExamples {
  /// Values for keys that do not accept an arbitrary value of their type.
  private static final Map<String, String> VALUES =
      Map.ofEntries(
          Map.entry("acl.default_policy", "\"deny\""),
          Map.entry("acl.down_policy", "\"deny\""),
          Map.entry("acl.policy_ttl", "\"5s\""),
          Map.entry("acl.role_ttl", "\"5s\""),
          Map.entry("acl.token_ttl", "\"5s\""),
          Map.entry("activity.enabled", "false"),
          Map.entry("activity.max_bytes", "2097152"),
          Map.entry("addresses.dns", "\"127.0.0.9\""),
          Map.entry("addresses.http", "\"127.0.0.9\""),
          Map.entry("advertise_addr", "\"10.9.9.9\""),
          Map.entry("advertise_addr_ipv4", "\"10.9.9.9\""),
          Map.entry("advertise_addr_ipv6", "\"fd00::9\""),
          Map.entry("advertise_addr_wan", "\"10.9.9.9\""),
          Map.entry("advertise_addr_wan_ipv4", "\"10.9.9.9\""),
          Map.entry("advertise_addr_wan_ipv6", "\"fd00::9\""),
          Map.entry("addresses.https", "\"127.0.0.9\""),
          Map.entry("audit.sink", "{ main { path = \"audit.json\" } }"),
          Map.entry("auto_encrypt.ip_san", "[\"10.9.9.9\"]"),
          Map.entry("bind_addr", "\"127.0.0.9\""),
          Map.entry("bootstrap_expect", "3"),
          Map.entry("check", "{ name = \"c\" ttl = \"10s\" }"),
          Map.entry("checks", "[{ name = \"c\" ttl = \"10s\" }]"),
          Map.entry("client_addr", "\"127.0.0.9\""),
          Map.entry("config_entries.bootstrap", "[{ kind = \"mesh\" }]"),
          Map.entry("connect.ca_config", "{ leaf_cert_ttl = \"2h\" }"),
          Map.entry("connect.ca_encryption_keys", "[\"" + "A".repeat(43) + "=\"]"),
          Map.entry("connect.ca_provider", "\"consul\""), // the only valid value
          Map.entry("connect.enabled", "false"),
          Map.entry("consul_clients.standby", "false"),
          Map.entry("datacenter", "\"east\""),
          Map.entry("default_intention_policy", "\"deny\""),
          Map.entry("data_dir", "\"/tmp/consul-kv-other\""),
          Map.entry("disable_host_node_id", "false"),
          Map.entry("disable_kv_key_validation", "false"),
          Map.entry("dns_config.allow_stale", "false"),
          Map.entry("dns_config.enable_additional_node_meta_txt", "false"),
          Map.entry("dns_config.recursor_strategy", "\"random\""),
          Map.entry("dns_config.service_ttl", "{ web = \"3s\" }"),
          Map.entry("encrypt", "\"pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=\""),
          Map.entry("encrypt_verify_incoming", "false"),
          Map.entry("encrypt_verify_outgoing", "false"),
          Map.entry("gossip_lan.probe_timeout", "\"50ms\""),
          Map.entry("gossip_wan.probe_timeout", "\"50ms\""),
          Map.entry("health_thresholds.key_prefixes", "{ \"backends/\" = \"50%\" }"),
          Map.entry("health_thresholds.services", "{ web = \"50%\" }"),
          Map.entry("http_config.allow_write_http_from", "[\"10.0.0.0/8\"]"),
          Map.entry("http_config.allowed_origins", "[\"https://a.example\"]"),
          Map.entry("http_config.use_cache", "false"),
          Map.entry("last_known.enabled", "false"),
          Map.entry("leave_on_terminate", "false"),
          Map.entry("limits.request_limits.mode", "\"enforcing\""),
          Map.entry("log_level", "\"warn\""),
          Map.entry("node_id", "\"07e9cb75-0de7-44db-92a9-67e2bfe5ab59\""),
          Map.entry("performance.raft_multiplier", "7"),
          Map.entry("ports.sidecar_max_port", "22000"),
          Map.entry("proxy_protocol.balancers", "[\"10.9.9.9\"]"),
          Map.entry("proxy_protocol.port", "8504"),
          Map.entry("reconnect_timeout", "\"80h\""),
          Map.entry("reconnect_timeout_wan", "\"80h\""),
          Map.entry("recursors", "[\"10.9.9.9\"]"),
          Map.entry("removal_brake.failing_percent", "50"),
          Map.entry("secure_ip_san", "[\"10.9.9.9\"]"),
          Map.entry("serf_lan", "\"127.0.0.9\""),
          Map.entry("serf_wan", "\"127.0.0.9\""),
          Map.entry("serf_lan_allowed_cidrs", "[\"10.0.0.0/8\"]"),
          Map.entry("serf_wan_allowed_cidrs", "[\"10.0.0.0/8\"]"),
          Map.entry("service", "{ name = \"s\" }"),
          Map.entry("services", "[{ name = \"s\" }]"),
          Map.entry("skip_leave_on_interrupt", "false"),
          Map.entry("autopilot.cleanup_dead_servers", "false"),
          Map.entry("server_rejoin_age_max", "\"24h\""),
          Map.entry("snapshot_agent.snapshot.interval", "\"1h\""),
          Map.entry("telemetry.certificate.enabled", "false"),
          Map.entry("telemetry.dogstatsd_addr", "\"127.0.0.9:8125\""),
          Map.entry("telemetry.otlp_endpoint", "\"http://127.0.0.9:4318/v1/metrics\""),
          Map.entry("telemetry.statsd_address", "\"127.0.0.9:8125\""),
          Map.entry("telemetry.statsite_address", "\"127.0.0.9:8125\""),
          Map.entry("telemetry.filter_default", "false"),
          Map.entry("telemetry.prefix_filter", "[\"-consul.x\"]"),
          Map.entry("tls.defaults.tls_ecdh_curves", "\"P-384\""),
          Map.entry("tls.defaults.tls_min_version", "\"TLSv1_3\""),
          Map.entry("tls.https.tls_ecdh_curves", "\"P-384\""),
          Map.entry("tls.https.tls_min_version", "\"TLSv1_3\""),
          Map.entry("tls.internal_rpc.tls_ecdh_curves", "\"P-384\""),
          Map.entry("tls.internal_rpc.tls_min_version", "\"TLSv1_3\""),
          Map.entry("tls.internal_rpc.use_auto_cert", "false"),
          Map.entry("tls_min_version", "\"tls13\""),
          Map.entry("ui_config.dashboard_url_templates", "{ service = \"https://a.example\" }"),
          Map.entry("use_streaming_backend", "false"),
          Map.entry("unix_sockets.mode", "\"0770\""),
          Map.entry("watches", "[{ type = \"nodes\", args = [\"true\"] }]"));

  private static final String CERTIFICATES =
      "ca_file = \"ca.pem\"\ncert_file = \"c.pem\"\nkey_file = \"k.pem\"";

  private static final String AUTO_ENCRYPT =
      CERTIFICATES + "\nserver = false\nauto_encrypt { tls = true }";

  /// Other keys that must be set before a key has an effect.
  private static final Map<String, String> COMPANIONS =
      Map.ofEntries(
          Map.entry("consul_clients.enabled", "server = true"),
          Map.entry("acl.default_policy", "acl { enabled = false }"),
          Map.entry("audit.enabled", "audit { sink \"main\" { path = \"audit.json\" } }"),
          Map.entry("addresses.https", "ports { https = 8501 }"),
          Map.entry("auto_encrypt.allow_tls", CERTIFICATES + "\nserver = true"),
          Map.entry("auto_encrypt.tls", CERTIFICATES + "\nserver = false"),
          Map.entry("bootstrap", "server = true"),
          Map.entry("bootstrap_expect", "server = true"),
          Map.entry("health_thresholds.key_prefixes", "server = true"),
          Map.entry("health_thresholds.services", "server = true"),
          Map.entry("kv_history.max_age", "kv_history { enabled = true }"),
          Map.entry("kv_history.max_bytes", "kv_history { enabled = true }"),
          Map.entry("kv_history.max_versions", "kv_history { enabled = true }"),
          Map.entry("proxy_protocol.balancers", "proxy_protocol { port = -1 }"),
          Map.entry(
              "proxy_protocol.port",
              "ports { https = 8501 }\nproxy_protocol { port = -1, balancers = [\"10.9.9.9\"] }"),
          Map.entry("read_replica", "server = true"),
          Map.entry("agentless.deregister_critical_after", "server = true"),
          Map.entry("removal_brake.failing_percent", "server = true"),
          Map.entry("removal_brake.max_hold", "removal_brake { failing_percent = 0 }"),
          Map.entry("removal_brake.min_failing", "removal_brake { failing_percent = 0 }"),
          Map.entry("secure_dns_san", "server = true\nsecure = true"),
          Map.entry("secure_ip_san", "server = true\nsecure = true"),
          Map.entry("skip_leave_on_interrupt", "server = true"),
          Map.entry("tls.defaults.verify_incoming", CERTIFICATES),
          Map.entry("tls.https.verify_incoming", CERTIFICATES),
          Map.entry("tls.defaults.verify_outgoing", CERTIFICATES),
          Map.entry("tls.defaults.verify_server_hostname", CERTIFICATES),
          Map.entry("tls.internal_rpc.verify_incoming", CERTIFICATES),
          Map.entry("tls.internal_rpc.verify_outgoing", CERTIFICATES),
          Map.entry("tls.internal_rpc.verify_server_hostname", CERTIFICATES),
          Map.entry("tls.defaults.use_auto_cert", AUTO_ENCRYPT),
          Map.entry("tls.https.use_auto_cert", AUTO_ENCRYPT),
          Map.entry("tls.internal_rpc.use_auto_cert", AUTO_ENCRYPT),
          Map.entry("verify_incoming", CERTIFICATES),
          Map.entry("verify_incoming_rpc", CERTIFICATES),
          Map.entry("verify_outgoing", CERTIFICATES),
          Map.entry("verify_server_hostname", CERTIFICATES),
          Map.entry("verify_incoming_https", CERTIFICATES));

  static String value(String path) {
    return VALUES.getOrDefault(path, anyValue(KeySchema.CONSUL.at(path)));
  }

  static String companions(String path) {
    return COMPANIONS.getOrDefault(path, "");
  }

  /// Returns `ports { http = 1 }` for the path `ports.http` and the value `1`.
  static String entry(String path, String value) {
    return path.replace(".", " { ")
        + " = "
        + value
        + " }".repeat(path.replaceAll("[^.]", "").length());
  }

  static String anyValue(KeySpec spec) {
    return switch (spec.kind()) {
      case BOOL -> "true";
      case INT -> "1234";
      case FLOAT -> "1.5";
      case STRING -> "\"text\"";
      case DURATION -> "\"3h\"";
      case INTS -> "[200]";
      case STRINGS -> "[\"text\"]";
      case MAP -> "{ name = \"text\" }";
      case ANY -> "{}";
      case LIST -> "[]";
      case BLOCK, BLOCKS, NAMED_BLOCKS -> "{}";
    };
  }

  private KeyExamples() {}
}
