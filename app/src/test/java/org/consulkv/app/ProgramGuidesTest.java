package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(240)
@ProgramTier
class ProgramGuidesTest {
  /// The cluster of the production guide with one server. `as NAME` selects a token.
  private static final String SECURE_CLUSTER =
      """
      set -E; trap 'echo "failed in line $LINENO: $BASH_COMMAND"; tail -n 12 *.out' ERR
      ip link set lo up
      for host in 1 10; do ip address add 10.0.0.$host dev lo; done
      consul secure init -server=10.0.0.1 -load-balancer=10.0.0.10 cluster &>init.log
      sed -i "s|/opt/consul|data|; s|/etc/consul.d/secrets|cluster|; s|/var/backups/consul|backups|" cluster/server.hcl
      sed -i -E '/^ *(user|group|log) /d; s|/etc/haproxy|cluster|; s|bind :|bind 10.0.0.10:|' cluster/haproxy.cfg
      sed -i 's|0[.]0[.]0[.]0|10.0.0.1|' cluster/server.hcl
      consul agent -config-file=cluster/server.hcl &>server.log &
      GOCACHE=$PWD/go-cache go build -o tour tour.go
      . cluster/cli.env
      api() { curl -sf --cacert cluster/ca.pem -H "X-Consul-Token: $(<cluster/management.token)" "https://10.0.0.1:8501/v1/$1" "${@:2}"; }
      await api agent/ready -o /dev/null
      PATH=$PATH:/usr/sbin haproxy -db -f cluster/haproxy.cfg &>haproxy.log & haproxy=$!
      await curl -sf --cacert cluster/ca.pem $CONSUL_HTTP_ADDR/v1/agent/ready -o /dev/null
      await api acl/tokens -o /dev/null
      token() {
        jq -n --arg name $1 --arg rules "$2" '{Name: $name, Rules: $rules}' | api acl/policy -X PUT -d @- -o /dev/null
        api acl/token -X PUT -d '{"Policies": [{"Name": "'$1'"}]}' | jq -r .SecretID >$1.token
      }
      as() { export CONSUL_HTTP_TOKEN_FILE=$PWD/$1.token; }
      fails() { if "${@:2}" &>failure.out; then return 1; fi; grep -qE "$1" failure.out; }
      """;

  /// Runs each program through the balancer, with a server name, and against a server that
  /// redirects. A wrapper records the arguments of `curl`.
  private static final String TOURS =
      """
      declare -A tours=([python]='python3 tour.py' [go]=./tour [js]='node tour.mjs' [sh]='bash tour.sh')
      mkdir spy
      printf '#!/bin/sh\\necho "$@" >>arguments; exec %s "$@"\\n' "$(command -v curl)" >spy/curl; chmod +x spy/curl
      toured() { PATH=$PWD/spy:$PATH ${tours[$1]} &>tour.out; grep -qx "deleted $1/codes/alice" tour.out; }
      followed() {
        rm -f follow.out; python3 follow python/color &>follow.out &
        await grep -q green follow.out; kill $!
      }
      for name in "${!tours[@]}"; do
        token $name 'key_prefix "'$name'/" { policy = "write" }'
        as $name; toured $name; cat tour.out
        (. data/secure/cli.env; as $name; toured $name)
        CONSUL_TLS_SERVER_NAME=wrong.example fails wrong.example ${tours[$name]}
        CONSUL_CACERT= fails certificate ${tours[$name]}
        CONSUL_HTTP_ADDR=10.0.0.10:8501 CONSUL_HTTP_SSL=true CONSUL_HTTP_TOKEN_FILE= fails 403 ${tours[$name]}
      done
      grep -q kv/sh/color arguments; if grep -Ff sh.token arguments; then false; fi
      token reader 'key_prefix "python/" { policy = "read" }'
      as reader; followed
      (. data/secure/cli.env; as reader; followed)

      node -e 'http.createServer((request, response) => {
        console.log(request.url);
        if (request.url == "/v1/session/create") response.end(JSON.stringify({ID: "a"}));
        else response.writeHead(307, {Location: "/moved"}).end();
      }).listen(8080, "127.0.0.1", () => console.log("ready"))' >requests.out &
      await grep -q ready requests.out
      for program in "${tours[@]}" 'python3 follow a'; do
        CONSUL_HTTP_ADDR=127.0.0.1:8080 fails '307|redirects' $program
      done
      for program in 'python3 elect.py' 'node elect.mjs'; do
        CONSUL_HTTP_ADDR=127.0.0.1:8080 fails 'Error: the servers have no fair locks' $program a b
      done
      if grep -E 'moved|acquire' requests.out; then false; fi
      """;

  /// The candidates of a language share a key and a log. Leader `a` is stopped, `b` is killed, the
  /// lock of `c` is revoked, and the requests of `d` hang, while `e` reaches the server directly.
  private static final String ELECTIONS =
      """
      token candidate 'key_prefix "locks/web/" { policy = "write" } session "_agentless" { policy = "write" }'
      as candidate
      declare -A programs=([python]='python3 elect.py' [js]='node elect.mjs') pids
      each() { for language in python js; do "$@"; done; }
      start() { ${programs[$language]} locks/web/$language $1 >>$language.out 2>>errors.out & pids[$language$1]=$!; }
      waiting() { api kv-locks/locks/web/$language | jq -e '.Locks[0].Waiters == 1' >/dev/null; }
      queue() { each start $1; each await waiting; }
      leads() { await grep -q "^$1 leads" $language.out; }
      signal() { kill -$1 ${pids[$language$2]}; }
      ends() { local status=0; wait ${pids[$language$1]} || status=$?; [ $status = $2 ]; }
      revoke() { api kv/locks/web/$language -X DELETE -o /dev/null; }

      # Work that does not stop keeps its lock, until the alarm ends its process.
      sed 's/sleep(0.2)/sleep(600)/' elect.py >stuck.py; sed 's/sleep(200)/sleep(600_000)/' elect.mjs >stuck.mjs
      python3 stuck.py locks/web/stuck/python s &>stuck-python.out & pids[pythons]=$!
      node stuck.mjs locks/web/stuck/js s &>stuck-js.out & pids[jss]=$!
      await grep -q leads stuck-python.out; await grep -q leads stuck-js.out; each signal TERM s

      each start a; each leads a
      api kv-locks/locks/web/stuck/ | jq -e '[.Locks[].Status] == ["held", "held"]' >/dev/null
      queue b; SECONDS=0; each signal TERM a; each leads b; ((SECONDS < 8)); each ends a 0
      queue c; each signal KILL b; each leads c
      queue d; each revoke; each leads d; each ends c 1
      CONSUL_HTTP_ADDR=https://10.0.0.1:8501 queue e; kill -STOP $haproxy; each leads e; each ends d 1
      each signal TERM e; each ends e 0
      language=python ends s 142; language=js ends s 137
      for language in python js; do
        grep -o '[0-9]*$' $language.out | sort -cnu
        echo "$language:" $(cut -d ' ' -f 1,2 $language.out)
      done
      """;

  @Test
  void theProgramOfEachLanguagePrintsWhatThePageSays(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "languages.md"), "", folder);
  }

  @Test
  void theProgramsWorkOnASecureClusterWithLeastPermissions(@TempDir Path folder) throws Exception {
    ShellExamples.saveSourceFiles(ShellExamples.page("guides", "languages.md"), folder);
    Files.writeString(folder.resolve("follow"), ShellExamples.page("../examples/stream", "follow"));
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};

    String output =
        BashScript.run(SECURE_CLUSTER + TOURS + ELECTIONS, folder, Map.of(), namespaces);

    String tour = "version green\nversion blue\npassing 10.0.0.1:80\nwritten 4711\ndeleted ";
    String turns = "a leads a has b leads c leads c has d leads d has e leads e has\n";
    assertThat(output)
        .contains(tour + "python/", tour + "go/", tour + "js/", tour + "sh/")
        .contains("python: " + turns, "js: " + turns);
  }

  @Test
  void aServiceIsRegisteredFoundAndDrained(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "service-discovery.md"), "", folder);
  }

  @Test
  void aLockPassesToTheNextCandidateAndFencesTheFormer(@TempDir Path folder) throws Exception {
    ShellExamples.verify(ShellExamples.page("guides", "locks.md"), "", folder);
  }

  @Test
  void nginxFollowsThePassingKeys(@TempDir Path folder) throws Exception {
    String guide = ShellExamples.page("guides", "key-health.md");
    ShellExamples.verify(
        ShellExamples.section(guide, "Configure a load balancer from keys"),
        ShellExamples.section(guide, "nginx"),
        folder,
        Path.of(Programs.executable("nginx")));
  }

  /// The number of lines with which the guard reports its progress varies, so they are left out.
  @Test
  void badChangesOfNginxAreWithdrawn(@TempDir Path folder) throws Exception {
    String guide =
        ShellExamples.page("guides", "safe-changes.md")
            .replaceAll("(?m)^web: .*\n", "")
            .replaceAll("(?m)^\\$ .* -guard=.*", "$0 2>&1 | grep -v '^web: '");
    ShellExamples.verify(guide, "", folder, Path.of(Programs.executable("nginx")));
  }
}
