package org.consulkv.cli.secure;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consulkv.base.text.Quoting;
import org.consulkv.cli.command.Context;
import org.consulkv.net.AddressFormat;
import org.consulkv.process.CommandError;
import org.consulkv.process.ShellWords;

/// The addresses of a new cluster, and the configuration files that follow from them. The files
/// assume the paths of the Debian package and the RPM.
///
/// @param servers no configuration is written without any
/// @param balancer the name or IP address of the load balancer; empty if there is none
/// @param sources the networks from which the balancer connects; empty for its own address
record ClusterLayout(List<InetAddress> servers, String balancer, List<String> sources) {
  private static final int HTTPS_PORT = 8501;

  /// Consul has 8502 and 8503 for gRPC.
  private static final int PROXY_PORT = 8504;

  /// Labels of which the last starts with a letter, so that a mistyped IP address is not a name.
  private static final String DNS_NAME = "([\\w-]{1,63}\\.){0,20}[a-zA-Z][\\w-]{0,62}";

  ClusterLayout {
    servers = List.copyOf(servers);
    sources = List.copyOf(sources);
  }

  /// Reads the values of `-server`, `-load-balancer` and `-load-balancer-source`.
  ///
  /// @throws CommandError if the cluster could not work with them
  static ClusterLayout parse(List<String> serverValues, String balancer, List<String> sources) {
    List<InetAddress> servers = new ArrayList<>();
    for (String value : serverValues) {
      InetAddress address =
          literal(value)
              .filter(it -> !it.isAnyLocalAddress())
              .orElseThrow(() ->
                  new CommandError(
                      "Invalid -server " + Quoting.go(value),
                      List.of(
                          "Give the IP address at which the other machines reach the server,"
                              + " without a port. Repeat -server for each one.")));
      if (address.isLoopbackAddress()) {
        throw new CommandError(
            "Invalid -server " + Quoting.go(value) + ": loopback addresses are refused",
            List.of(
                "Give the IP address at which the other machines reach the server. For a cluster"
                    + " on one machine, run \"consul demo\"."));
      }
      if (servers.contains(address)) {
        throw new CommandError("-server=" + value + " is given twice");
      }
      servers.add(address);
    }
    sources.forEach(ClusterLayout::requireNetwork);
    if (balancer.isEmpty()) {
      if (!sources.isEmpty()) {
        throw new CommandError("-load-balancer-source needs -load-balancer");
      }
      return new ClusterLayout(servers, "", List.of());
    }
    Optional<InetAddress> address = literal(balancer);
    if (servers.isEmpty()) {
      throw new CommandError("-load-balancer needs a -server for each server behind it");
    } else if (address.isEmpty() && !balancer.matches(DNS_NAME)) {
      throw new CommandError(
          "Invalid -load-balancer " + Quoting.go(balancer),
          List.of("Give only its DNS name or IP address, without a scheme or a port."));
    } else if (address.filter(servers::contains).isPresent()) {
      throw new CommandError(
          "The load balancer cannot have the address of a server: both listen on port "
              + HTTPS_PORT);
    } else if (sources.isEmpty()
        && address
            .filter(it -> !servers.stream().allMatch(it.getClass()::isInstance))
            .isPresent()) {
      throw new CommandError(
          "The load balancer cannot reach every server from its address: they mix IPv4 and IPv6",
          List.of("Give the addresses from which it connects with -load-balancer-source."));
    }
    return new ClusterLayout(servers, address.map(AddressFormat::ip).orElse(balancer), sources);
  }

  private static void requireNetwork(String text) {
    String[] parts = text.split("/", 2);
    int bits = literal(parts[0]).map(it -> it.getAddress().length * Byte.SIZE).orElse(0);
    if (bits == 0
        || (parts.length == 2
            && !(parts[1].matches("[1-9]\\d{0,2}") && Integer.parseInt(parts[1]) <= bits))) {
      throw new CommandError(
          "Invalid -load-balancer-source " + Quoting.go(text),
          List.of("Give an IP address, or a network of only balancers, such as 10.0.0.16/28."));
    }
  }

  /// Refuses the short forms of IPv4, such as `10.0.1`, which are more likely to be typing errors.
  private static Optional<InetAddress> literal(String text) {
    if (!text.matches("\\d+(\\.\\d+){3}|[\\p{XDigit}.]*:[\\p{XDigit}:.]+")) {
      return Optional.empty();
    }
    try {
      return Optional.of(InetAddress.ofLiteral(text));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /// Returns the contents of the files by their names.
  ///
  /// @param directory has the secrets
  /// @param datacenter empty for the default
  Map<String, String> files(Path directory, String datacenter) {
    String setting = datacenter.isEmpty() ? "" : "\ndatacenter = \"" + datacenter + "\"\n";
    String title = datacenter.isEmpty() ? "" : "# For the datacenter " + datacenter + "\n";
    Map<String, String> files = new LinkedHashMap<>();
    if (!servers.isEmpty()) {
      files.put(
          "server.hcl", server() + setting + (balancer.isEmpty() ? "" : serverBehindBalancer()));
      files.put("client.hcl", client() + setting);
    }
    if (!balancer.isEmpty()) {
      files.put("haproxy.cfg", haproxy());
      files.put("cli.env", title + environment(directory));
    }
    return files;
  }

  private String server() {
    String networks =
        servers.stream()
            .map(server -> AddressFormat.ip(server) + "/" + server.getAddress().length * Byte.SIZE)
            .collect(Collectors.joining("|"));
    return String.format(
        Locale.ROOT,
        """
        # The configuration of every server: /etc/consul.d/consul.hcl
        server           = true
        bootstrap_expect = %s
        data_dir         = "/opt/consul"

        # ACLs, TLS and gossip encryption. The join file is read only at the first start.
        secure      = true
        secure_join = "/etc/consul.d/secrets/join-server.json"

        # Selects the listed address that this machine has. On a further server, write its own address.
        bind_addr  = "{{ GetAllInterfaces | include \\"network\\" \\"%s\\" | attr \\"address\\" }}"
        retry_join = [%s]

        performance { raft_multiplier = 1 } # the fastest elections; use 5 on slow machines or networks
        kv_history { enabled = true }
        ui_config { enabled = true }
        telemetry { prometheus_retention_time = "60s", disable_hostname = true }
        snapshot_agent {
          snapshot { interval = "1h", retain = 48 }
          local_storage { path = "/var/backups/consul" }
        }
        """,
        servers.size(),
        networks,
        quotedServers());
  }

  private String serverBehindBalancer() {
    return String.format(
        Locale.ROOT,
        """

        # Services register through the load balancer, without client agents.
        agentless { enabled = true }
        addresses { https = "%s" } # port 8501; plain HTTP stays on 127.0.0.1
        ports { dns = -1 } # to serve DNS, remove this, set addresses.dns, and give it a token
        limits { http_max_conns_per_client = 5000 } # callers behind NAT share an address
        %s = [%s]

        # The port on which the balancer names each caller, and the addresses from which it connects.
        proxy_protocol { port = %s, balancers = [%s] }
        """,
        usesIpv6() ? "::" : "0.0.0.0",
        literal(balancer).isPresent() ? "secure_ip_san" : "secure_dns_san",
        Quoting.hcl(balancer),
        PROXY_PORT,
        (sources.isEmpty() ? List.of(balancer) : sources)
            .stream().map(Quoting::hcl).collect(Collectors.joining(", ")));
  }

  private String client() {
    return String.format(
        Locale.ROOT,
        """
        # The configuration of every client agent: /etc/consul.d/consul.hcl
        # Add bind_addr unless the machine has exactly one private IPv4 address.
        data_dir   = "/opt/consul"
        retry_join = [%s]

        # ACLs, TLS and gossip encryption. The join file is read only at the first start.
        secure      = true
        secure_join = "/etc/consul.d/secrets/join-client.json"

        # A stopped agent is marked as failed instead of leaving, so its node stays in the catalog.
        leave_on_terminate = false
        """,
        quotedServers());
  }

  private String haproxy() {
    StringBuilder backends = new StringBuilder();
    if (sources.isEmpty() && literal(balancer).isPresent()) {
      // The machine may have further addresses, which the servers would refuse.
      backends
          .append("  source ")
          .append(balancer.contains(":") ? "[" + balancer + "]" : balancer)
          .append('\n');
    }
    for (int i = 0; i < servers.size(); i++) {
      String address = AddressFormat.hostPort(AddressFormat.ip(servers.get(i)), PROXY_PORT);
      backends.append("  server server-").append(i + 1).append(' ').append(address).append('\n');
    }
    return String.format(
        Locale.ROOT,
        """
        # The load balancer: /etc/haproxy/haproxy.cfg, with ca.pem in the same directory.
        global
          user haproxy
          group haproxy
          log /dev/log daemon notice

        listen consul
          bind %s
          mode tcp
          log global
          timeout connect 2s
          timeout check 5s
          # A blocking query waits for up to 10 minutes.
          timeout client 11m
          timeout server 11m
          option redispatch 1
          option httpchk GET /v1/agent/ready
          # The servers admit only the addresses in their proxy_protocol.balancers.
          default-server send-proxy-v2 check check-send-proxy check-ssl ca-file /etc/haproxy/ca.pem
        %s\
        """,
        usesIpv6() ? ":::" + HTTPS_PORT + " v4v6" : ":" + HTTPS_PORT,
        backends);
  }

  /// Returns the context for the balancer and the management token.
  ///
  /// @param directory has the secrets
  Context context(String name, Path directory) {
    Path absolute = directory.toAbsolutePath().normalize();
    return new Context(
        name,
        Map.of(
            Context.ADDRESS, "https://" + AddressFormat.hostPort(balancer, HTTPS_PORT),
            Context.CA_FILE, absolute.resolve("ca.pem").toString(),
            Context.TOKEN_FILE, absolute.resolve("management.token").toString()));
  }

  private String environment(Path directory) {
    Context context = context("", directory);
    return String.format(
        Locale.ROOT,
        """
        export CONSUL_HTTP_ADDR=%s
        export CONSUL_CACERT=%s
        export CONSUL_HTTP_TOKEN_FILE=%s
        """,
        ShellWords.quote(context.get(Context.ADDRESS)),
        ShellWords.quote(context.get(Context.CA_FILE)),
        ShellWords.quote(context.get(Context.TOKEN_FILE)));
  }

  private String quotedServers() {
    return servers.stream()
        .map(server -> Quoting.hcl(AddressFormat.ip(server)))
        .collect(Collectors.joining(", "));
  }

  private boolean usesIpv6() {
    return balancer.contains(":") || servers.stream().anyMatch(Inet6Address.class::isInstance);
  }
}
