package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.AlertRulesTest.find;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the operations guide on clusters of `consul secure init`. They have their
/// own network and processes, which needs root.
@ProcessTier
@Timeout(240)
class OperationsGuideTest {

  /// Server N has the address 10.0.0.N, and its files in the directory sN. `systemctl` and
  /// `install` stand in for those of the first server's machine.
  private static final String MACHINES =
      """
      trap 'echo "failed in line $LINENO: $BASH_COMMAND"; tail -n 8 s?/log' ERR
      ip link set lo up
      for n in 1 2 3 4; do ip address add 10.0.0.$n dev lo; done
      configure() {
        mkdir -p s$1/config
        sed "s|/opt/consul|s$1/data|; s|/etc/consul.d/secrets|cluster|; s|/var/backups/consul|s$1/backups|
          s|^bind_addr.*|bind_addr = \\"10.0.0.$1\\"|" cluster/server.hcl >s$1/config/consul.hcl
        echo "node_name = \\"s$1\\" addresses { http = \\"127.0.0.$1\\", dns = \\"127.0.0.$1\\"
          https = \\"10.0.0.$1\\" }
          autopilot { server_stabilization_time = \\"1s\\" }" >s$1/config/machine.hcl
      }
      start() { consul agent -config-dir=s$1/config "${@:2}" >>s$1/log 2>&1 & pid[$1]=$!; }
      stop() { kill -9 ${pid[$1]}; wait ${pid[$1]} || :; }
      systemctl() { if [ $1 = reload ]; then consul reload; else stop 1; start 1; fi; }
      install() { cp "${@: -2}"; }
      api() { curl -sf -H "X-Consul-Token: $(<cluster/management.token)" "127.0.0.1:8500/v1/$1"; }
      voters() { [ "$(api operator/raft/configuration | jq -r '.Servers[] | select(.Voter).Node' | sort | xargs)" = "$*" ]; }
      export CONSUL_HTTP_TOKEN_FILE=cluster/management.token
      """;

  @TempDir private Path folder = Path.of("");

  @Test
  void dnsAnswersBehindALoadBalancerOnceItHasAToken() throws Exception {
    run(
        """
        consul secure init -server=10.0.0.1 -load-balancer=10.0.0.10 -datacenter=east cluster
        configure 1; start 1; await voters s1
        %s
        resolves() { [ "$(dig +short +tries=1 @127.0.0.1 -p 8600 consul.service.east.consul)" = 10.0.0.1 ]; }
        await resolves
        . s1/data/secure/cli.env
        [ $CONSUL_TLS_SERVER_NAME = server.east.consul ]
        [ "$(consul catalog datacenters)" = east ]
        """
            .formatted(String.join("\n", commands("Give DNS a token"))));
  }

  @Test
  void aServerIsReplacedAfterARotationOfTheGossipKey() throws Exception {
    List<String> rotation = commands("security.md", "Rotate the gossip key");
    run(
        """
        consul secure init -server=10.0.0.1 -server=10.0.0.2 -server=10.0.0.3 cluster
        for n in 1 2 3; do configure $n; start $n; done
        await voters s1 s2 s3
        { %s
        } 2>rotation.log
        grep -q 'join files.*consul reload' rotation.log
        grep -qF "$new" s1/data/secure/join-server.json
        grep -qF "$new" s1/data/secure/join-client.json

        stop 3; configure 4; start 4
        await grep -q 'join file.*Set encrypt.*serf/[*].keyring[*] ' s4/log
        stop 4; rm s4/data/serf/*.keyring*; start 4 -encrypt="$new"
        failed() { api agent/members | jq -e 'any(.Name == "s3" and .Status != 1)'; }
        await failed
        %s
        await voters s1 s2 s4
        forgotten() { api agent/members | jq -e 'all(.Name != "s3")' && api catalog/nodes | jq -e 'all(.Node != "s3")'; }
        await forgotten
        """
            .formatted(
                rotation.getFirst(),
                commands("Replace a server").getFirst().replace("NAME", "s3")));
  }

  /// Root without its capabilities is subject to permissions.
  @Test
  void validateRefusesMissingPermissionsOnlyForTheOwnerOfTheDataDirectory() throws Exception {
    run(
        """
        consul secure init -server=10.0.0.1 cluster
        configure 1; mkdir -m 555 s1/backups; mkdir -m 700 s1/data
        validate() { setpriv --bounding-set=-all --inh-caps=-all consul validate s1/config >said 2>&1; }
        if validate; then false; fi
        grep 'failed: snapshot_agent.local_storage.path.*permission denied' said
        chown 12345 s1/data
        validate; grep 'data_dir.*as the agent.s user' said
        consul validate s1/config 2>said; grep 'local_storage.path.*12345' said
        """);
  }

  @Test
  void validateWarnsOfDirectoriesThatTheAgentsMachineMayProvide() throws Exception {
    run(
        """
        consul secure init -server=10.0.0.1 cluster
        configure 1; mkdir s1/data image; mount -t tmpfs -o ro none image; mount -t tmpfs -o ro none /run
        echo 'log_file = "/run/consul/log/"' >runtime.hcl
        consul validate s1/config runtime.hcl 2>said; grep 'log_file.*may not be writable' said
        echo 'data_dir = "image/data"' >image.hcl
        consul validate s1/config image.hcl 2>said; grep 'data_dir.*may not be writable' said
        """);
  }

  private static List<String> commands(String heading) throws IOException {
    return commands("operations.md", heading);
  }

  private static List<String> commands(String guide, String heading) throws IOException {
    String section = ShellExamples.section(ShellExamples.page("guides", guide), heading);
    return find("(?s)```sh\n(.*?)\n *```", section.replace("/etc/consul.d", "s1/config"));
  }

  private void run(String steps) throws Exception {
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};
    assertThat(BashScript.run(MACHINES + steps + "echo finished", folder, Map.of(), namespaces))
        .endsWith("finished\n");
  }
}
