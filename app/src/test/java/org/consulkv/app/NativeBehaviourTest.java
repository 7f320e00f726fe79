package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Neither Java nor the launcher shows: each test is a script of Bash that uses the distribution as
/// it would use a native program. Two tests need root, for a namespace.
@ProcessTier
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class NativeBehaviourTest {
  private static final String ROOT = "3f0e8a52-7c1d-4b6e-9a2f-0c5d1e7b9a11";

  /// `limited` prints the secret of a new token with a rate limit.
  private static final String FUNCTIONS =
      """
      limited() {
        local id=$(cat /proc/sys/kernel/random/uuid) secret=$(cat /proc/sys/kernel/random/uuid)
        consul acl token create -policy-name=global-management -accessor=$id -secret=$secret >&2
        consul operator limit set -rate=$1 $id >&2
        echo $secret
      }
      """;

  @TempDir private Path folder = Path.of("");
  private TestAgent agent;

  @BeforeAll
  void start() throws IOException {
    agent =
        new TestAgent(
            "acl { enabled = true default_policy = \"allow\" tokens { initial_management = \"%s\" } }"
                .formatted(ROOT));
    Await.until(() -> agent.get("/v1/acl/tokens?token=" + ROOT).startsWith("200"));
    agent.awaitRegistered();
  }

  @AfterAll
  void stop() throws IOException {
    agent.close();
  }

  @Test
  void valuesKeysAndFileNamesAreBytes() throws Exception {
    String script =
        """
        consul kv put v $'caf\\xe9'; consul kv get -base64 v
        printf file >$'f\\xff'; consul kv put $'k\\xe9' @$'f\\xff'; consul kv get $'k\\xe9'
        consul snapshot save $'s\\xe9' || ls
        """;
    assertThat(run(script))
        .contains("Y2Fm6Q==", "written to: ké\nfile\n", "is not valid UTF-8")
        .doesNotContain("s?");
    assertThat(agent.get("/v1/kv/k%E9?raw")).isEqualTo("200 file");
  }

  @Test
  void theNameOfTheWorkingDirectoryIsBytes() throws Exception {
    assertThat(run("mkdir $'d\\xe9'; cd $'d\\xe9'; consul snapshot save s >/dev/null; ls"))
        .isEqualTo("s\n");
  }

  @Test
  void keysThatAreListedUnderOneNameAreNotMerged() throws Exception {
    String script =
        """
        consul kv put $'same/\\xe8' 1; consul kv put $'same/\\xe9' 2
        ! consul kv sync -to-files out same
        """;
    assertThat(run(script)).contains("Several keys are listed as");
  }

  @Test
  void closedInputAndTheLimitOfOpenFilesAreTheUsers() throws Exception {
    assertThat(run("! consul kv put c - <&-; ulimit -Sn 512; consul lock l 'ulimit -n'"))
        .contains("Failed to read stdin: Bad file descriptor")
        .endsWith("512\n");
  }

  @Test
  void theDoctorWaitsOutARateLimit() throws Exception {
    String script =
        """
        export CONSUL_HTTP_TOKEN=$(limited 1)
        consul kv put spent 1; consul doctor || :
        """;
    assertThat(run(script)).contains("Examined").doesNotContain("rate limit exceeded");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consul lock -shell=false l",
        "bash --posix $(type -p consul) lock -shell=false l",
        "consul services run -name=web -drain=0s --"
      })
  void programsInheritEverything(String command) throws Exception {
    String script =
        """
        env app.mode=x _java=mine RAW=$'\\xe9' JAVA_TOOL_OPTIONS=-bad %1$s env
        printf 'one\\ntwo\\n' >file
        { read -u 3; env a.b=$'\\xe8' %1$s bash -c \\
          'cat <&3; echo "$0" >&12; printenv a.b; ls -m /proc/self/fd' $'arg\\xff'; } 3<file 12>&1
        """
            .formatted(command);
    assertThat(run(script))
        .contains("app.mode=x\n", "_java=mine\n", "RAW=é\n", "JAVA_TOOL_OPTIONS=-bad\n")
        .contains("two\nargÿ\nè\n0, 1, 12, 2, 3, 4\n")
        .doesNotContain("one\n", "SAVED", "LC_ALL");
  }

  @Test
  void aProgramWithDescriptorsGetsItsInputAndReportsItsEnd() throws Exception {
    String script =
        """
        exec 3<<<descriptor
        consul lock l 'cat <&3'
        consul watch -type=key -key=none 'cat; exit 3' || echo "watch $?"
        consul services run -name=web -- sh -c 'kill -9 $$' || echo "run $?"
        consul lock -shell=false l missing || :
        EDITOR='echo edited >&4; :' consul kv edit none 4>&1
        """;
    assertThat(run(script))
        .contains(
            "descriptor\nnull\n", "exit status 3", "watch 1", "run 137", "No such file", "edited");
  }

  @Test
  void anInterruptOfAWatchStopsItsHandler() throws Exception {
    String script =
        """
        consul watch -type=key -key=none \\
          'trap "echo handled; exit" TERM; sleep 600 & echo $! >pid; wait' &
        await test -s pid; kill $!; wait $!
        ! grep -s sleep /proc/$(cat pid)/cmdline
        """;
    assertThat(run(script)).isEqualTo("handled\n");
  }

  @Test
  void anAgentsProgramsGetItsVariablesAndTheirJobsSurvive() throws Exception {
    String script =
        """
        mkfifo go
        env app.mode=x consul agent -dev %s -enable-script-checks -config-format=hcl -config-file=<(echo '
          watches = [{ type = "key" key = "a"
            handler = "(cat go; echo output; touch survived) & echo $$ >handler" }]
          checks = [{ name = "c" interval = "1s" args = ["bash", "-c", "printenv app.mode >mode"] }]
          ') >log &
        await test -s handler; await gone $(cat handler)
        await grep x mode
        echo >go; await test -e survived
        """
            .formatted(ports(FreePort.next()));
    assertThat(run(script)).isEqualTo("x\n");
  }

  @Test
  void filesMayBePipes() throws Exception {
    String script =
        """
        consul kv put piped before
        consul snapshot save /dev/stdout | cat >s.snap
        consul kv put piped after
        cat s.snap | consul snapshot restore /dev/stdin
        consul snapshot decode <(cat s.snap) | grep -c SnapshotHeader
        consul kv get -token-file=<(echo $CONSUL_HTTP_TOKEN) piped
        """;
    assertThat(run(script)).contains("Restored snapshot\n").endsWith("1\nbefore\n");
  }

  @Test
  void certificatesMayBePipesForSeveralRequests() throws Exception {
    String script =
        """
        consul tls ca create; consul tls cert create -server
        consul agent -dev %s -https-port=%d -hcl 'verify_incoming_https = true
          ca_file = "consul-agent-ca.pem" cert_file = "dc1-server-consul-0.pem"
          key_file = "dc1-server-consul-0-key.pem"' >log &
        await grep -q 'agent running' log
        consul watch -http-addr=https://localhost:%2$d -ca-file=<(cat *-ca.pem) \\
          -client-cert=<(cat *-0.pem) -client-key=<(cat *-0-key.pem) -type=key -key=none
        """
            .formatted(ports(FreePort.next()), FreePort.next());
    assertThat(run(script)).endsWith("null\n");
  }

  @Test
  void temporaryFilesAreInTmpdir() throws Exception {
    String script =
        """
        mount --bind . .; cd $PWD; mount --rbind /tmp /tmp; mount -o remount,bind,ro /tmp; cd $PWD
        data() { printf '[{"key":"large","value":""}%1600000s]'; }
        data | consul kv import - || :
        data | TMPDIR=$PWD consul kv import -
        """;
    assertThat(run(script, "unshare", "--mount")).contains("set TMPDIR", "Imported: large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
  void commandsIgnoreTheOptionsOfOtherJavaPrograms(String variable) throws Exception {
    assertThat(agent.put("/v1/kv/plain", "value")).isEqualTo("200 true");
    String options = "-Dcom.sun.management.jmxremote.port=" + agent.port;
    assertThat(run(variable + "=" + options + " consul kv get plain")).isEqualTo("value\n");
  }

  @Test
  void anImportWaitsForTheLimitOfItsToken() throws Exception {
    String script =
        """
        seq -s, -f '{"key":"many/%g","value":""}' 200 | sed 's/.*/[&]/' >keys
        consul kv import -token=$(limited 20) @keys | grep -c Imported
        """;
    assertThat(run(script)).contains("status 429").endsWith("200\n");
  }

  /// The other program reads the lock itself. A lease lasts nine seconds. `pool` is a semaphore.
  @Test
  void aLockOutlastsAnotherProgramThatExceedsTheLimitButNotItsKey() throws Exception {
    String script =
        """
        token=$(limited 20)
        consul lock -token=$token kept 'touch kept; sleep 14; echo finished' & kept=$!
        consul lock -token=$token lost 'touch lost; sleep 600' & lost=$!
        consul lock -token=$token -n=2 pool 'trap "touch stopped; exit" TERM; touch pool; sleep 600 & wait' &
        await test -e kept -a -e lost -a -e pool
        curl -s "$CONSUL_HTTP_ADDR/v1/kv/kept/.lock?token=$token&n=[1-99999999]" --rate 500/s >/dev/null &
        wait $kept
        consul lock -timeout=1s kept echo free
        test ! -e stopped
        consul kv delete lost/.lock; consul kv delete pool/.lock
        wait $lost || echo "lost $?"
        await test -e stopped
        """;
    assertThat(run(script)).contains("finished\n", "free\n", "lost 1\n");
  }

  /// The packets that would close the connections of the killed agent never arrive.
  @Test
  void longRequestsNoticeThatTheAgentsMachineHasRestarted() throws Exception {
    String script =
        """
        ip link set lo up; unset CONSUL_HTTP_TOKEN
        consul agent -dev %1$s >log & agent=$!
        await consul kv put a old >/dev/null
        consul watch -type=key -key=a cat >watch 2>&1 &
        consul kv watch >stream 2>&1 &
        consul monitor -log-level=debug >monitor 2>&1 & monitor=$!
        await grep -q b2xk watch; await grep -q Watching stream
        waiting() { [ $(ss -Htno state established dport %2$d | grep -c keepalive) = 3 ]; }
        await waiting
        iptables -A INPUT -j DROP; kill -9 $agent; await gone $agent
        wait $monitor || cat monitor
        await grep errored watch; await grep 'will retry' stream
        iptables -F
        consul agent -dev %1$s >log &
        await consul kv put a new
        await grep -q bmV3 watch; await grep -q 'put a .*new' stream
        """
            .formatted(ports(agent.port), agent.port);
    assertThat(run(script, "unshare", "--net"))
        .contains("Lost the connection to the agent", "timed out");
  }

  private static String ports(int http) {
    return "-http-port=%d -dns-port=-1 -server-port=%d -serf-lan-port=%d -serf-wan-port=%d"
        .formatted(http, FreePort.next(), FreePort.next(), FreePort.next());
  }

  /// Returns both outputs of a script, which must succeed, with one character for each byte.
  private String run(String script, String... wrapper) throws Exception {
    Map<String, String> variables =
        Map.of("CONSUL_HTTP_ADDR", "127.0.0.1:" + agent.port, "CONSUL_HTTP_TOKEN", ROOT);
    return BashScript.run(FUNCTIONS + script, folder, variables, wrapper);
  }
}
