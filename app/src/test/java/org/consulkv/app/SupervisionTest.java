package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.machine.RealConsul;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `consul services run` and `consul lock` supervise nginx and other programs, with ACLs and the
/// least permissions. Each script has its own network and processes, which needs root.
@ProgramTier
@Timeout(240)
class SupervisionTest {
  /// - `server` starts a server of the `$KIND`, and `cluster` also writes the file `token`.
  /// - `rotate` replaces that file, and deletes the former token.
  /// - `check` tests the status and output of the instance's first check in the catalog.
  /// - `./web` is nginx on port 8080, which logs its signals.
  private static final String FUNCTIONS =
      """
      ip link set lo up
      trap 'echo "failed in line $LINENO: $BASH_COMMAND"; checks; tail -n 5 ./*.log' ERR
      admin() { curl -sf -H 'X-Consul-Token: root' "localhost:8500/v1/$1" "${@:2}"; }
      ACL='primary_datacenter = "dc1" disable_update_check = true
        acl { enabled = true default_policy = "deny" tokens { master = "root" agent = "root" } }'
      server() {
        local program=consul settings=
        [ $KIND != hashicorp ] || program=$PEER
        [ $KIND != agentless ] || settings='agentless { enabled = true }'
        $program agent -server -bootstrap -node=server -bind=127.0.0.1 -data-dir=data \\
          -hcl "$ACL performance { raft_multiplier = 1 } $settings" >>server.log 2>&1 & server=$!
        await admin acl/tokens -o /dev/null
      }
      new_token() {
        admin acl/token -X PUT -d '{"Policies": [{"Name": "app"}]}' >token.json
        jq -r .SecretID token.json >token.new; mv token.new token
      }
      rotate() {
        local former=$(jq -r .AccessorID token.json)
        new_token; admin acl/token/$former -X DELETE -o /dev/null
      }
      cluster() {
        server
        jq -n --arg rules "service \\"web\\" { policy = \\"write\\" } $1" '{Name: "app", Rules: $rules}' |
          admin acl/policy -X PUT -d @- -o /dev/null
        new_token; export CONSUL_HTTP_TOKEN_FILE=$PWD/token
      }
      LOCKS='key_prefix "" { policy = "write" } session_prefix "" { policy = "write" }'
      checks() { admin health/checks/web | grep -oP '"(Status|Output)":"\\K[^"]*' | paste -sd' '; }
      check() { [[ $(checks) == $1 ]]; }
      unlisted() { [ "$(admin catalog/service/web)" = '[]' ]; }
      status() { wait $1 && echo 0 >status || echo $? >status; [ $(cat status) = $2 ]; }
      none() { ! pgrep -r R,S,D "$@" >/dev/null; }
      cat >nginx.conf <<E
      daemon off; pid nginx.pid; error_log nginx.log notice; events {}
      http {
        access_log off; client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp;
        uwsgi_temp_path tmp; scgi_temp_path tmp; server { listen 8080; return 200 up; }
      }
      E
      printf '#!/bin/sh\\nexec %s -p "$PWD" -e nginx.log -c nginx.conf\\n' "$WEB_SERVER" >web; chmod +x web
      serves() { curl -sf localhost:8080 -o /dev/null; }
      RUN='consul services run -name=web -id=web -port=8080'
      """;

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"local", "agentless", "hashicorp"})
  void aProgramThatFailsStaysCriticalUntilItIsRestarted(String kind) throws Exception {
    run(
        kind,
        """
        cluster
        $RUN -check-ttl=3s ./web & run=$!
        await check 'passing*'
        kill -9 $(cat nginx.pid); status $run 137
        none nginx
        await check 'critical*exited with 137'
        expired() { admin agent/checks | grep 'TTL expired.*exited with 137' >/dev/null; }
        [ $KIND = agentless ] || await expired

        $RUN -- sh -c 'exit 1' & status $! 1
        await check 'critical The program exited with 1'
        $RUN -- ./missing & status $! 127
        await check 'critical*could not be started*'

        $RUN -drain=1h ./web & run=$!
        await check 'passing*'
        kill $run; await unlisted; serves
        kill -9 $(cat nginx.pid); status $run 137
        unlisted
        """);
  }

  /// The old command is suspended during the change, so that it also crashes or stops before it has
  /// learned of it.
  @ParameterizedTest
  @ValueSource(strings = {"local", "agentless"})
  void aLaterProcessTakesOverTheId(String kind) throws Exception {
    run(
        kind,
        """
        cluster; mkfifo go
        old() {
          $RUN -await-port=false -drain=0s -- sh -c 'echo $$ >old.pid; exec tail -f /dev/null' 2>old.log & old=$!
          await check 'passing*'; kill -STOP $old
          $RUN -drain=0s -- sh -c 'cat go; exec ./web' & new=$!
          await check 'critical*starting'
        }
        old; kill -CONT $old; await grep -q 'was replaced' old.log
        check 'critical*starting'
        echo >go; await check 'passing*'
        kill $old; status $old 143; check 'passing*'
        kill $new; status $new 0; await unlisted

        old; kill -9 $(cat old.pid); kill -CONT $old; status $old 137
        check 'critical*starting'
        """);
  }

  /// The machine does not have the address 10.2.0.1, as behind NAT.
  @ParameterizedTest
  @ValueSource(strings = {"local", "agentless"})
  void anInstancePassesOnlyWhileItsProgramListensAtItsAddress(String kind) throws Exception {
    run(
        kind,
        """
        cluster; ip address add 10.1.0.1 dev lo; ip address add 10.1.0.2 dev lo
        listen() { sed -i "s/listen [^;]*/listen $1/" nginx.conf; }
        listen 10.1.0.1:8080
        $RUN -address=10.1.0.1 -check-ttl=3s -drain=0s ./web & run=$!
        await check 'passing*'
        OTHER='consul services run -name=web -port=8080'
        $OTHER -address=10.1.0.1 -id=twin true 2>twin.log & status $! 1; grep -q 'in use' twin.log
        $OTHER -address=10.1.0.2 -id=neighbor -drain=0s true

        listen 127.0.0.1:8080; kill -HUP $run
        await check 'critical*does not listen on port 8080 of 10.1.0.1'
        listen 10.1.0.1:8080; kill -HUP $run; await check 'passing*'
        kill $run; status $run 0

        listen 127.0.0.1:8080
        $RUN -address=10.2.0.1 -check-ttl=3s -grace=1s -drain=0s ./web & run=$!
        await serves; await check 'critical*does not listen*'
        listen 10.1.0.2:8080; kill -HUP $run; await check 'passing*'
        """);
  }

  @Test
  void aProgramThatDaemonizesIsStoppedWithAnExplanation() throws Exception {
    String script =
        """
        cluster; sed -i 's/daemon off;//' nginx.conf
        $RUN ./web
        none nginx; await unlisted
        """;
    assertThat(run("local", script)).contains("run it in the foreground");
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "hashicorp"})
  void theProgramStartsWhileTheServersAreDown(String kind) throws Exception {
    run(
        kind,
        """
        cluster
        $RUN -token=unknown touch started & status $! 1; test ! -e started
        kill -9 $server; await gone $server
        [ $KIND = hashicorp ] && program=$PEER || program=consul
        client() {
          $program agent -node=client -bind=127.0.0.2 -client=127.0.0.2 -data-dir=client \\
            -retry-join=127.0.0.1 -retry-interval=1s -hcl "$ACL" >>client.log 2>&1
        }
        { client || client || client; } & # Consul 1.7.3 sometimes crashes at its start
        await curl -s 127.0.0.2:8500 -o /dev/null
        $RUN -http-addr=127.0.0.2:8500 ./web &
        await serves
        server; await check 'passing*'
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "agentless", "hashicorp"})
  void anInstanceIsCriticalAfterACrashOfItsMachineUntilTheProgramListens(String kind)
      throws Exception {
    run(
        kind,
        """
        cluster; mkfifo go
        start() { $RUN -check-ttl=1h -- sh -c 'touch started; cat go; exec ./web' & run=$!; }
        crash() {
          echo >go; await check 'passing*'
          kill -9 $server; await gone $server; kill -9 $run; await none nginx; rm started
        }
        start; crash
        server; start; await test -e started; await check 'critical*'
        crash
        start; await test -e started; server; await check 'critical*'
        echo >go; await check 'passing*'
        """);
  }

  /// The HTTP check recovers only if the instance was registered again with the new token.
  @ParameterizedTest
  @ValueSource(strings = {"local", "hashicorp"})
  void allLongCommandsFollowTheTokenFile(String kind) throws Exception {
    run(
        kind,
        """
        cluster "$LOCKS"' agent_prefix "" { policy = "read" }'
        $RUN -check-ttl=3s -drain=0s -http=http://localhost:8080 -interval=1s -timeout=1s ./web & run=$!
        consul lock job 'touch held; sleep 600' & lock=$!
        consul watch -type=key -key=k cat >watch.log 2>&1 &
        consul monitor -log-level=debug >monitor.log 2>&1 &
        await check 'passing*passing*'; await test -e held; await test -s watch.log -a -s monitor.log
        if [ $KIND = local ]; then
          consul kv watch >stream.log 2>&1 &
          await grep -q Watching stream.log
        fi

        rotate
        pkill -STOP -f '^nginx: worker'; await check '*critical*'
        pkill -CONT -f '^nginx: worker'; await check 'passing*passing*'
        id=$(admin kv/k -X PUT -d new -o /dev/null -w '%header{x-consul-request-id}')
        line="request_id=$id " # our agent hides URLs from this token
        [ $KIND = local ] || line='url=/v1/kv/k '
        await grep -q bmV3 watch.log; await grep -q "$line" monitor.log
        [ $KIND != local ] || await grep -q 'put k .*new' stream.log
        kill $lock $run; status $lock 2; status $run 0
        await unlisted; [ "$(admin session/list)" = '[]' ]
        """);
  }

  @Test
  void nginxReloadsOnSighupAndDrainsOnSigquit() throws Exception {
    String script =
        """
        cluster "$LOCKS"
        $RUN -drain=3s ./web & run=$!
        await check 'passing*'
        kill -HUP $run; await grep -q reconfiguring nginx.log; check 'passing*'
        kill -QUIT $run; await unlisted; serves
        status $run 0; grep -q 'signal 3 (SIGQUIT) received from '$run nginx.log

        for command in "$RUN -drain=0s -stop-signal=sigquit" 'consul lock -stop-signal=3 job --'; do
          rm nginx.log; $command ./web & run=$!
          await serves
          kill -HUP $run; await grep -q reconfiguring nginx.log
          kill $run; status $run 0; grep -q 'signal 3 (SIGQUIT) received from '$run nginx.log
        done
        """;
    assertThat(run("local", script)).doesNotContain("thread dump");
  }

  @ParameterizedTest
  @ValueSource(strings = {"services run -name=web -drain=0s", "lock -shell=false job"})
  void otherSignalsReachTheProgram(String command) throws Exception {
    run(
        "local",
        """
        cluster "$LOCKS"
        signals='HUP USR1 USR2 WINCH ALRM CONT PWR ABRT 37'
        consul %1$s -- bash -c 'for s in $0; do trap "touch got$s" $s; done; trap "exit 0" QUIT
          touch up; while :; do sleep 0.1; done' "$signals" & run=$!
        await test -e up
        for s in $signals; do kill -$s $run; await test -e got$s; done
        kill -QUIT $run; status $run 0

        nohup consul %1$s -- bash -c 'kill -HUP $$; touch survived'
        test -e survived
        """
            .formatted(command));
  }

  /// The program exits as soon as its orphans have gone, with a status that must not get lost.
  @Test
  void reapsOrphansAsPid1() throws Exception {
    run(
        "local",
        """
        cluster "$LOCKS"
        cat >orphans <<'E'
        [ $PPID = 1 ] || exit
        for i in $(seq 20); do (sleep 0.1 & echo $! >>pids); done
        for pid in $(cat pids); do while [ -e /proc/$pid ]; do sleep 0.1; done; done
        rm pids; exit 7
        E
        init='timeout -s KILL 60 unshare --pid --fork --mount-proc --kill-child'
        $init $RUN -- sh orphans & status $! 7
        $init consul lock -shell=false job sh orphans & status $! 2

        $init $RUN -drain=0s ./web & outer=$!
        await check 'passing*'
        kill -QUIT $(pgrep -P $(pgrep -P $outer)); status $outer 0; await unlisted
        """);
  }

  /// The path has a `grep` that finds nothing. The `sleep` that is older must survive.
  @Test
  void allProcessesStopWhenTheLockCommandIsKilled() throws Exception {
    run(
        "local",
        """
        cluster "$LOCKS"; mkdir bin; ln -s /bin/false bin/grep
        sleep 700 & bystander=$!
        cat >job <<'E'
        (trap '' TERM; setsid env -i sleep 601 &)
        consul lock inner "(trap '' TERM; setsid sleep 602 &); touch up; sleep 603" &
        ./web; echo ended
        E
        PATH=$PWD/bin:$PATH consul lock job sh job & lock=$!
        await serves; await test -e up
        consul lock -verbose job true >waiter.log & waiter=$!
        await grep -q Attempting waiter.log; kill -HUP $waiter; status $waiter 1
        sleep 701 & younger=$!
        kill -9 $lock
        await none nginx; await none -f '^sleep 60[123]'
        kill $bystander $younger
        """);
  }

  @Test
  void theProgramStopsWithAKilledCommandAfterSignalsToTheirGroup() throws Exception {
    run(
        "local",
        """
        cluster "$LOCKS"; signals='USR1 IO PWR 37'
        setsid consul lock -shell=false job bash -c 'for s in $0; do trap ": >got$s" $s; done
          echo $$ >pid; while :; do sleep 0.1; done' "$signals" & lock=$!
        await test -s pid
        for s in $signals; do kill -$s -- -$lock; await test -e got$s; done
        kill -9 $lock; await none -g $lock
        """);
  }

  @Test
  void anOutputThatCannotBeWrittenDoesNotEndTheSupervision() throws Exception {
    run(
        "local",
        """
        cluster "$LOCKS"
        $RUN -check-ttl=3s -drain=0s ./web 2>/dev/full & run=$!
        await check 'passing*'
        cp token valid; echo unknown >token; await check 'critical*'
        mv valid token; await check 'passing*'
        kill $run; status $run 0; await unlisted
        consul lock -verbose job touch ran >/dev/full
        test -e ran; [ "$(admin session/list)" = '[]' ]
        """);
  }

  @Test
  void aProgramMayFollowTwoDashes() throws Exception {
    String script =
        """
        cluster "$LOCKS"
        consul lock job -- echo one; consul lock -shell=false job -- echo two
        consul lock -- job echo three; consul lock job -- echo four -- five
        consul watch -type=key -key=k -- 'echo six; exit 1' 2>/dev/null || :
        consul lock job -- & status $! 1
        """;
    assertThat(run("local", script))
        .startsWith("one\ntwo\nthree\nfour -- five\nsix\n")
        .contains("child command must be specified");
  }

  /// @param kind of the agent: `local`, `agentless` or `hashicorp`
  private String run(String kind, String script) throws Exception {
    return run(kind, script, folder);
  }

  /// Runs a script after the [#FUNCTIONS].
  static String run(String kind, String script, Path folder) throws Exception {
    Map<String, String> variables =
        Map.of(
            "KIND",
            kind,
            "WEB_SERVER",
            Programs.executable("nginx"),
            "PEER",
            RealConsul.executable());
    String[] namespaces = {"unshare", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"};
    return BashScript.run(FUNCTIONS + script, folder, variables, namespaces);
  }
}
