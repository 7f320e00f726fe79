package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Two secure servers behind the HAProxy of `consul secure init`. The callers share a service
/// identity, and differ only in their addresses. It has its own network and processes, which needs
/// root.
@ProgramTier
@Timeout(240)
class ProxyProtocolTest {
  /// `from N PATH [OPTIONS]` sends a PUT from 10.0.1.N through the balancer, and prints its status.
  private static final String CLUSTER =
      """
      trap 'echo "failed in line $LINENO: $BASH_COMMAND"; tail -n 8 body ./*.log' ERR
      ip link set lo up
      for host in 0.1 0.2 0.10 1.1 1.2 1.3; do ip address add 10.0.$host dev lo; done
      consul secure init -server=10.0.0.1 -server=10.0.0.2 -load-balancer=10.0.0.10 cluster &>init.log
      for n in 1 2; do
        mkdir s$n
        sed "s|/opt/consul|s$n/data|; s|/etc/consul.d/secrets|cluster|; s|/var/backups/consul|s$n/backups|
          s|^bind_addr.*|bind_addr = \\"10.0.0.$n\\"|; s|= 5000|= 20|
          s|https = .0.0.0.0.|https = \\"10.0.0.$n\\", http = \\"127.0.0.$n\\"|" cluster/server.hcl >s$n/consul.hcl
        echo "audit { enabled = true, sink \\"a\\" { path = \\"s$n/data/audit.json\\" } }" >s$n/audit.hcl
        consul agent -node=s$n -config-dir=s$n &>s$n.log &
      done
      get() { curl -sf --cacert cluster/ca.pem -H "X-Consul-Token: $(<cluster/management.token)" "$@"; }
      for n in 1 2; do await get https://10.0.0.$n:8501/v1/agent/ready -o /dev/null; done
      sed -i -E '/^ *(user|group|log) /d; s|/etc/haproxy|cluster|; s|bind :|bind 10.0.0.10:|' cluster/haproxy.cfg
      printf '%s\\n' 'listen plain' 'mode tcp' 'bind 10.0.0.10:8511' 'source 10.0.0.10' 'server s1 10.0.0.1:8501' \\
        >>cluster/haproxy.cfg
      PATH=$PATH:/usr/sbin haproxy -db -f cluster/haproxy.cfg &>haproxy.log & haproxy=$!
      . cluster/cli.env
      api() { get "$CONSUL_HTTP_ADDR/v1/$1" "${@:2}"; }
      await api acl/tokens -o /dev/null
      token=$(api acl/token -X PUT -d '{"ServiceIdentities": [{"ServiceName": "web"}]}' | jq -r .SecretID)
      for n in 1 2; do
        await curl -sf -H "X-Consul-Token: $token" "127.0.0.$n:8500/v1/acl/token/self?stale" -o /dev/null
      done

      from() {
        curl -s --cacert cluster/ca.pem -H "X-Consul-Token: $token" --interface 10.0.1.$1 -X PUT -o body \\
          -w '%{http_code}' "$CONSUL_HTTP_ADDR/v1/agent/$2" "${@:3}"
      }
      register() { from $1 service/register -d '{"Name": "web", "ID": "'$2'", "Port": 80'"$3}" "${@:4}"; }
      ttl() { echo ', "Check": {"TTL": "'$1'", "Status": "passing"}'; }
      instance() { api health/service/web | jq -r '.[] | select(.Service.ID == "'$1'") | '"$2"; }
      is() { [ "$1" = "$2" ] || { echo "WRONG: $3: $1 instead of $2"; cat body; echo; }; }
      # As most clients do: a heartbeat, and a registration after status 404.
      beat() { [ $(from $1 check/pass/service:$2) != 404 ] || register "$@" >/dev/null; }
      moves() {
        local end=$((SECONDS + 15))
        while [ "$(instance $2 .Service.Address)" != $4 ] && ((SECONDS < end)); do beat "$1" "$2" "$3"; done
        is "$(instance $2 .Service.Address)" $4 "$2 has moved"
      }
      """;

  private static final String REGISTRATIONS =
      """
      for version in http1.1 http2; do
        is $(register 1 $version "$(ttl 1h)" --$version) 200 "registration"
        is $(instance $version .Service.Address) 10.0.1.1 "default address with $version"
      done
      is $(register 2 http2 "$(ttl 1h)") 409 "replica"
      is $(from 2 check/pass/service:http2) 409 "heartbeat of the replica"
      is $(from 2 service/deregister/http2) 409 "deregistration by the replica"
      is $(from 1 check/pass/service:http2) 200 "heartbeat of the holder"
      grep -qr '"remote_addr":"10.0.1.1:' s1/data s2/data --include='audit*' || echo "WRONG: audit"

      register 1 named ', "Address": "a.example"'"$(ttl 3s)" >/dev/null
      is $(register 2 named ', "Address": "b.example"'"$(ttl 3s)") 409 "early return"
      moves 2 named ', "Address": "b.example"'"$(ttl 3s)" b.example

      # Twice, so that both the leader and the follower receive each.
      for n in 1 2; do register 1 own$n >/dev/null; done
      for n in 1 2; do register 1 other$n ', "Address": "10.0.1.2"' >/dev/null; done
      register 1 declared '' -H 'X-Consul-Connection: 10.0.1.2:1 10.0.0.10:8501' >/dev/null
      for id in own1 own2; do is $(instance $id '.Checks[].Type') tcp "check of $id"; done
      for id in other1 other2 declared; do is $(instance $id '.Checks[].Type') ttl "check of $id"; done

      for version in http1.1 http2; do
        CONSUL_HTTP_ADDR=https://10.0.0.10:8511 register 1 plain$version '' --$version >/dev/null
        is $(instance plain$version '.Checks[].Type') ttl "check behind a plain balancer with $version"
        CONSUL_HTTP_ADDR=https://10.0.0.1:8501 register 1 direct$version '' --$version >/dev/null
        is $(instance direct$version '.Checks[].Type') tcp "check without a balancer with $version"
      done
      register 1 stated ', "Address": "10.0.1.1"' --connect-to ::10.0.0.1: >/dev/null
      is $(instance stated '.Checks[].Type') tcp "check of an address that the caller has stated"

      register 1 restored "$(ttl 3s)" >/dev/null
      api snapshot -o snapshot
      from 1 service/deregister/restored >/dev/null
      register 2 restored "$(ttl 3s)" >/dev/null
      api snapshot -X PUT --data-binary @snapshot
      moves 2 restored "$(ttl 3s)" 10.0.1.2
      is $(from 1 check/pass/service:http2) 200 "heartbeat of an instance that has not moved"
      """;

  private static final String PORT =
      """
      direct() { get --interface $1 https://10.0.0.1:8504/v1/status/leader "${@:2}" >/dev/null && echo served || echo refused; }
      is $(direct 10.0.0.10 --haproxy-protocol) served "version 1"
      is $(direct 10.0.0.10) refused "no header"
      is $(direct 10.0.1.3 --haproxy-protocol) refused "no balancer"
      grep -q 'address=10.0.1.3.*proxy_protocol.balancers' s1.log || echo "WRONG: no warning"

      is $(python3 -c '
      import ssl, http.client
      tls = ssl.create_default_context(cafile="cluster/ca.pem")
      held = []
      def ask(host):
          client = http.client.HTTPSConnection("10.0.0.10", 8501, context=tls, source_address=(host, 0))
          held.append(client)
          try:
              client.request("GET", "/v1/status/leader")
              return client.getresponse().status == 200
          except OSError:
              return False
      print(sum(ask("10.0.1.3") for _ in range(50)), ask("10.0.1.1"), sep=",")
      ') 40,True "connections of one caller, and of another"

      echo 'proxy_protocol { balancers = ["localhost"] }' >s1/more.hcl
      consul reload -http-addr=https://10.0.0.1:8501
      await get --interface 127.0.0.1 --haproxy-protocol https://10.0.0.1:8504/v1/status/leader
      """;

  /// Each server holds the presence requests of two callers, and must see that they share a proxy.
  private static final String RESTART =
      """
      for id in 1a 1b 2a 2b; do register ${id%?} held$id "$(ttl 1h)" >/dev/null; done
      for id in 1a 1b 2a 2b; do
        curl -sN --cacert cluster/ca.pem -H "X-Consul-Token: $token" --interface 10.0.1.${id%?} -X PUT \\
          -D head$id -o /dev/null "$CONSUL_HTTP_ADDR/v1/agent/check/pass/service:held$id?presence" &
        await grep -q 200 head$id
      done
      kill -9 $haproxy; killed=$SECONDS
      lost() { get https://10.0.0.1:8501/v1/health/state/critical | grep -q service:held; }
      await lost
      ((SECONDS - killed >= 4)) || echo "WRONG: the callers had no time to reconnect"
      """;

  @Test
  void theServersKnowEachCaller(@TempDir Path folder) throws Exception {
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};

    assertThat(
            BashScript.run(CLUSTER + REGISTRATIONS + PORT + RESTART, folder, Map.of(), namespaces))
        .doesNotContain("WRONG");
  }
}
