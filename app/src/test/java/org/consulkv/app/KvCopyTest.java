package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Copies, moves and compares keys with TLS, ACLs and a token for two folders.
@ProcessTier
class KvCopyTest {
  private static final String SCRIPT =
      """
      trap 'echo "failed in line $LINENO: $BASH_COMMAND"; tail -n 8 ./*.log' ERR
      ip link set lo up; ip address add 10.0.0.1 dev lo
      export HOME=$PWD
      fails() { local text=$1; shift; if "$@" 2>error.log; then return 1; fi; grep -qe "$text" error.log; }
      consul secure init -server=10.0.0.1 -load-balancer=10.0.0.10 cluster
      sed "s|/opt/consul|data|; s|/etc/consul.d/secrets|cluster|; s|/var/backups/consul|backups|
        s|0[.]0[.]0[.]0|10.0.0.1|" cluster/server.hcl >consul.hcl
      consul agent -config-file=consul.hcl >server.log 2>&1 &
      await curl -sf --cacert cluster/ca.pem -H "X-Consul-Token: $(<cluster/management.token)" \\
        https://10.0.0.1:8501/v1/acl/tokens -o /dev/null
      . cluster/cli.env
      export CONSUL_HTTP_ADDR=https://10.0.0.1:8501
      consul acl policy create -name=ci -rules='
        key_prefix "staging/" { policy = "write" } key_prefix "staging/secrets/" { policy = "deny" }
        key_prefix "staging/db/" { policy = "deny" }
        key_prefix "live/" { policy = "write" } session_prefix "" { policy = "write" }'
      consul acl token create -policy-name=ci -token-sink-file=ci.token
      consul kv put staging/secrets/password 1
      consul context add -http-addr=$CONSUL_HTTP_ADDR -ca-file=cluster/ca.pem -token-file=ci.token ci
      export CONSUL_HTTP_TOKEN_FILE=$PWD/ci.token
      api() { curl -s --cacert cluster/ca.pem -H "X-Consul-Token: $(<ci.token)" "$CONSUL_HTTP_ADDR/v1/$1" "${@:2}"; }
      exits() { local status=0; "${@:2}" || status=$?; test $status = "$1"; }

      consul kv put -flags=7 staging/app/a one
      consul kv put -ttl=1h staging/app/b two
      consul kv put live/app/a old
      fails 'No key exists' consul kv cp -overwrite staging/app/typo live/app/a
      fails 'exists and differs' consul kv cp staging/app/ live/app/
      fails 'may not read' consul kv cp staging/ live/all/
      exits 2 consul kv cp -dry-run -exclude=secrets staging/ live/all/
      exits 1 consul kv diff staging/app/ live/app/
      exits 2 consul kv diff staging/typo/ live/app/
      test "$(consul kv get live/app/a)" = old

      consul kv cp -overwrite -from-context=ci staging/app/ live/app/
      consul kv diff staging/app/ live/app/
      api 'kv/live/app/a' | grep -q '"Flags": *7'
      api 'kv/live/app/b?details' | grep -q '"TTL": *"1h'

      test "$(api 'kv-sync/live/x?source=staging/app/&source-cas=2' -X PUT -o /dev/null -w '%{http_code}' \\
        -d '{"Set": [{"Key": "live/x"}], "Delete": ["staging/app/a"]}')" = 409
      session=$(api session/create -X PUT | cut -d '"' -f 4)
      consul kv put -acquire -session=$session live/app/held 1
      owner=$(api session/create -X PUT -d '{"Behavior": "delete"}' | cut -d '"' -f 4)
      consul kv put -acquire -session=$owner live/owned/a 1
      fails 'belongs to a session' consul kv cp -overwrite staging/app/ live/owned/
      consul kv put live/permanent two
      fails 'only in its expiry' consul kv cp -overwrite staging/app/b live/permanent
      consul kv put live/all/db/kept 1
      fails 403 consul kv cp -prune -exclude=secrets staging/ live/all/
      fails 'live/app/held' consul kv mv live/app/ live/moved/
      consul kv mv -exclude=held live/app/ live/moved/
      consul kv diff staging/app/ live/moved/
      test "$(consul kv get -keys live/app/)" = live/app/held
      root() { CONSUL_HTTP_TOKEN_FILE=$PWD/cluster/management.token consul "$@"; }
      root kv put -check=serfHealth live/moved/checked 1
      root kv put -check=serfHealth live/elsewhere 1
      fails 'has health checks' consul kv cp live/moved/ live/again/
      consul kv cp -exclude=checked live/moved/ live/again/
      consul kv cp staging/app/a live/moved/c
      echo finished
      """;

  @Test
  void keepsFlagsTtlsAndLocksAndOverwritesOnlyWhenAsked(@TempDir Path folder) throws Exception {
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};

    assertThat(BashScript.run(SCRIPT, folder, Map.of(), namespaces)).endsWith("finished\n");
  }
}
