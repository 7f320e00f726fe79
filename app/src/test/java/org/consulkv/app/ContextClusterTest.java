package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Uses contexts on the cluster of the production guide, with TLS and a token for one folder.
@ProcessTier
class ContextClusterTest {
  private static final String SCRIPT =
      """
      trap 'echo "failed in line $LINENO: $BASH_COMMAND"; tail -n 8 ./*.log' ERR
      ip link set lo up; ip address add 10.0.0.1 dev lo; ip address add 10.0.0.10 dev lo
      export HOME=$PWD
      fails() { local text=$1; shift; if "$@" 2>error.log; then return 1; fi; grep -qe "$text" error.log; }

      init='consul secure init -server=10.0.0.1 -load-balancer=10.0.0.10 -context=production'
      HOME=/dev/null $init homeless 2>init.log; grep -q 'no context was saved' init.log
      $init cluster
      [ "$(consul context list -format=json | jq '.[0].Selected')" = false ]
      sed "s|/opt/consul|data|; s|/etc/consul.d/secrets|cluster|; s|/var/backups/consul|backups|
        s|0[.]0[.]0[.]0|10.0.0.1|" cluster/server.hcl >consul.hcl
      consul agent -config-file=consul.hcl >server.log 2>&1 &
      await curl -sf --cacert cluster/ca.pem -H "X-Consul-Token: $(<cluster/management.token)" \\
        https://10.0.0.1:8501/v1/acl/tokens -o /dev/null
      sed -i -E '/^ *(user|group|log) /d; s|/etc/haproxy|cluster|; s|bind :|bind 10.0.0.10:|' cluster/haproxy.cfg
      PATH=$PATH:/usr/sbin haproxy -db -f cluster/haproxy.cfg >haproxy.log 2>&1 &
      await curl -sf --cacert cluster/ca.pem https://10.0.0.10:8501/v1/status/leader
      consul context use production
      consul reload -http-addr=https://10.0.0.1:8501 -ca-file=cluster/ca.pem -token-file=cluster/management.token
      consul acl policy create -name=orders \\
        -rules='key_prefix "orders/" { policy = "write" } session_prefix "" { policy = "write" }'
      consul acl token create -policy-name=orders -token-sink-file=orders.token
      consul context add -http-addr=https://10.0.0.10:8501 -ca-file=cluster/ca.pem -token-file=orders.token orders

      # The selection applies to no child of a command that does not use it.
      consul lock -http-addr=https://10.0.0.10:8501 -ca-file=cluster/ca.pem -token-file=orders.token -agentless \\
        orders/own 'test "$CONSUL_CONTEXT" = none && touch own.ok'
      test -f own.ok

      mkdir elsewhere; cd elsewhere
      CONSUL_CONTEXT=orders consul kv put orders/a 1
      . ../cluster/cli.env
      fails 'the context orders' consul kv put -context=orders billing/a 1
      fails 'plain text' consul kv get -http-addr=127.0.0.1:1 a
      fails 'plain text' consul migrate switch -back -from=127.0.0.1:1
      fails 'only to that address' consul migrate switch -context=production -back -from=https://127.0.0.1:1

      # Children keep the context, and inherit nothing of the management token.
      printf '#!/bin/sh\\nenv >$1.env; consul kv put orders/$1 1 && ! consul kv put billing/a 1 && touch $1.ok\\n' >job
      chmod +x job
      consul lock -context=orders -agentless orders/lock ./job lock
      consul watch -context=orders -type=key -key=orders/a ./job watch &
      consul services run -context=production -name=web -- env CONSUL_CONTEXT=orders ./job run
      await test -f watch.ok
      for child in lock watch run; do
        test -f $child.ok
        grep -qx CONSUL_CONTEXT=orders $child.env
        if grep TOKEN $child.env; then exit 1; fi
      done
      echo finished
      """;

  @Test
  void eachCommandAndItsChildrenUseOneContext(@TempDir Path folder) throws Exception {
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};

    assertThat(BashScript.run(SCRIPT, folder, Map.of(), namespaces)).endsWith("finished\n");
  }
}
