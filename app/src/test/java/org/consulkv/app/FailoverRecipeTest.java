package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.app.AlertRulesTest.find;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Runs the commands of the recipe for a pointer to a primary, on the cluster of the production
/// guide, with one secure server behind HAProxy. It has its own network and processes, which needs
/// root.
@ProgramTier
@Timeout(240)
class FailoverRecipeTest {

  /// The webhook appends to `alerts`, and `database N` listens on 10.0.2.N. `fence` and `promote`
  /// record where clients are sent while they run.
  private static final String CLUSTER =
      """
      trap 'echo "failed in line $LINENO: $BASH_COMMAND"; tail -n 8 alerts ./*.log' ERR
      ip link set lo up
      for host in 0.1 0.10 2.1 2.2 3.1; do ip address add 10.0.$host dev lo; done
      touch alerts
      python3 -c '
      from http.server import *
      class Hook(BaseHTTPRequestHandler):
          def do_POST(self):
              with open("alerts", "ab") as alerts:
                  alerts.write(self.rfile.read(int(self.headers["Content-Length"])) + b"\\n")
              self.send_response(204); self.end_headers()
      from socketserver import TCPServer
      TCPServer(("10.0.3.1", 80), Hook).serve_forever()' 2>webhook.log &
      database() {
        exec python3 -c 'import socket, sys
      server = socket.create_server((sys.argv[1], 5432))
      while True: server.accept()[0].close()' 10.0.2.$1
      }
      database 1 & first=$!
      database 2 & second=$!
      printf '#!/bin/sh\\necho "$0 $1 $(consul kv get db/primary)" >>steps\\n' | tee fence >promote
      chmod +x fence promote

      consul secure init -server=10.0.0.1 -load-balancer=10.0.0.10 cluster >init.log 2>&1
      mkdir config
      sed "s|/opt/consul|data|; s|/etc/consul.d/secrets|cluster|; s|/var/backups/consul|backups|
        s|0[.]0[.]0[.]0|10.0.0.1|" cluster/server.hcl >config/consul.hcl
      consul agent -config-dir=config >server.log 2>&1 &
      await curl -sf --cacert cluster/ca.pem https://10.0.0.1:8501/v1/agent/ready -o /dev/null
      sed -i -E '/^ *(user|group|log) /d; s|/etc/haproxy|cluster|; s|bind :|bind 10.0.0.10:|' cluster/haproxy.cfg
      PATH=$PATH:/usr/sbin haproxy -db -f cluster/haproxy.cfg >haproxy.log 2>&1 &
      . cluster/cli.env
      api() { curl -sf --cacert cluster/ca.pem -H "X-Consul-Token: $(<$1.token)" "$CONSUL_HTTP_ADDR/v1/$2" "${@:3}"; }
      await api cluster/management acl/tokens -o /dev/null

      eval "$ALERT_SETUP"
      cp alerts.hcl config; consul reload -http-addr=https://10.0.0.1:8501
      consul alert test
      jq -n --arg rules "$READER" '{Name: "app", Rules: $rules}' | api cluster/management acl/policy -X PUT -d @- -o /dev/null
      api cluster/management acl/token -X PUT -d '{"Policies": [{"Name": "app"}]}' | jq -r .SecretID >app.token
      primary() { [ "$(api app 'kv/db/primary?passing&raw')" = 10.0.2.$1:5432 ]; }
      standby() { [ "$(api db 'kv/db/standby?passing&raw')" = 10.0.2.$1:5432 ]; }
      no_standby() { [ "$(api db 'kv/db/?keys' | jq length)" = 1 ]; }
      """;

  @Test
  void aCrashFailsOverAndAlertsButASwitchoverDoesNeither(@TempDir Path folder) throws Exception {
    String recipe =
        ShellExamples.section(
            ShellExamples.page("guides", "key-health.md"), "Fail over to a standby");
    List<String> blocks = find("(?s)```sh\n(.*?)\n```", recipe);
    assertThat(blocks).hasSize(5);
    // The switchover waits in the middle, so that a handler that took "starting" for a failure
    // would find a passing standby and reverse it.
    String steps =
        """
        %s
        %s
        await primary 1; await standby 2
        %s
        watch=$!
        %s
        await primary 2; await standby 1
        [ ! -s failover.log ]

        kill $second
        await primary 1; await no_standby
        [ "$(xargs <steps)" = "./fence 10.0.2.2:5432 10.0.2.2:5432 ./promote 10.0.2.1:5432 10.0.2.2:5432" ]
        [ "$(%s)" = 10.0.2.1:5432 ]
        failures() { [ "$(jq -r '.rows[] | select(.Failure).Key' alerts | xargs)" = "$*" ]; }
        await failures db/primary

        kill $first
        await failures db/primary db/primary
        [ "$(api app 'kv/db/primary?raw')" = 10.0.2.1:5432 ]
        kill -0 $watch
        cat alerts
        """
            .formatted(
                blocks.get(0),
                blocks.get(1),
                blocks.get(2),
                blocks.get(3).replace("\n", "\nawait standby 1\n"),
                blocks.get(4));
    String alertSetup =
        find("(?m)^(consul alert setup .*)", ShellExamples.page("guides", "production.md"))
            .getFirst()
            .replace("https://chat.example.com", "http://10.0.3.1");
    Map<String, String> variables =
        Map.of("ALERT_SETUP", alertSetup, "READER", find("need only `(.*?)`", recipe).getFirst());
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};

    assertThat(BashScript.run(CLUSTER + steps, folder, variables, namespaces))
        .contains("Key db/primary failed");
  }
}
