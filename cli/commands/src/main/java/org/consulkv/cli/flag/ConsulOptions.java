package org.consulkv.cli.flag;

import java.util.List;

/// The options with one value that Consul has too. Scripts for Consul may repeat them, and the last
/// value counts.
final class ConsulOptions {
  /// A command or a group of commands, and some of its options.
  private static final String TABLE =
      """
      acl: accessor accessor-id bind-name bind-type config description display-name expires-ttl
      acl: file format from-token id kubernetes-ca-cert kubernetes-host max-token-ttl method name
      acl: kubernetes-service-account-jwt rules secret selector templated-policy
      acl: templated-policy-file token-locality type
      agent: advertise advertise-wan alt-domain bind bootstrap-expect client config-format data-dir
      agent: datacenter default-query-time dns-port domain encrypt grpc-port grpc-tls-port http-port
      agent: https-port log-file log-level log-rotate-bytes log-rotate-duration log-rotate-max-files
      agent: max-query-time node node-id partition pid-file protocol raft-protocol retry-interval
      agent: retry-interval-wan retry-max retry-max-wan segment serf-lan-bind serf-lan-port
      agent: serf-wan-bind serf-wan-port server-port ui-content-path ui-dir
      agent: check_output_max_size
      catalog nodes: filter near service
      catalog services: node
      config: filename filter kind modify-index name
      connect: address admin-access-log-path admin-bind config-file deregister-after-critical
      connect: envoy-binary envoy-version gateway grpc-addr ingress-gateway listen log-level
      connect: namespace port pprof-addr prometheus-backend-port prometheus-scrape-path protocol
      connect: proxy-id register-id service service-addr sidecar-for wan-address
      debug: duration interval output
      event: name node service tag
      exec: node prefix service tag wait wait-repl
      keyring: install relay-factor remove use
      kv delete: modify-index
      kv get: separator
      kv import: prefix
      kv put: flags modify-index session
      lock: monitor-retry n name timeout try
      login: aws-access-key-id aws-region aws-secret-access-key aws-server-id-header-value
      login: aws-session-token aws-sts-endpoint bearer-token-file method oidc-callback-listen-addr
      login: token-sink-file type
      maint: reason service
      members: filter segment status
      monitor: log-level
      operator autopilot set-config: last-contact-threshold max-trailing-logs min-quorum
      operator autopilot set-config: redundancy-zone-tag server-stabilization-time
      operator autopilot set-config: upgrade-version-tag
      operator autopilot state: format
      operator raft remove-peer: address id
      operator raft transfer-leader: id
      services deregister: id
      services register: address id kind name port socket
      snapshot inspect: format kvdepth kvfilter
      snapshot save: append-filename
      tls: ca cluster-id common-name days dc domain key node
      troubleshoot ports: host ports
      validate: config-format
      version: format
      watch: filter key name prefix service state type
      """;

  private ConsulOptions() {}

  /// @param command such as `consul kv put`
  static boolean contains(String command, Flag flag) {
    return (flag.section().equals(FlagSet.COMMON) && !flag.name().equals("context"))
        || TABLE
            .lines()
            .map(line -> line.split(": ", 2))
            .filter(row -> (command + " ").startsWith("consul " + row[0] + " "))
            .anyMatch(row -> List.of(row[1].split(" ", -1)).contains(flag.name()));
  }
}
