package org.consulkv.app;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.tier.ProcessTier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the scripts that build and start the program. Each test has its own processes, network and
/// mounts, which needs root. Most have BusyBox as their only tools, as on Alpine.
@ProcessTier
@EnabledOnOs(OS.LINUX)
class LauncherTest {
  private static final String FUNCTIONS =
      """
      set -e
      await() {
        for _ in $(seq 600); do "$@" 2>/dev/null && return; sleep 0.1; done
        echo "timed out: $*"; return 1
      }
      # Starts an agent of the distribution, and waits until it runs.
      start_agent() {
        "$DIST/bin/consul" agent -bind=127.0.0.1 -data-dir=data "$@" >log 2>&1 &
        await grep -q 'agent running' log
      }
      # fake_jdk DIRECTORY VERSION: its Java prints its command line, or imitates a part of bin/train.
      fake_jdk() {
        mkdir -p "$1/bin"; echo "JAVA_VERSION=\\"$2\\"" >"$1/release"
        cp "$FOLDER/java" "$1/bin"; chmod +x "$1/bin/java"
      }
      """;

  private static final String ONLY_BUSYBOX =
      """
      mkdir tools; cp "$(command -v busybox)" tools; tools/busybox --install -s tools
      for directory in /bin /sbin /usr/bin /usr/sbin /usr/local/bin /usr/local/sbin; do
        [ -L $directory ] || [ ! -d $directory ] || tools/mount --bind tools $directory
      done
      PATH=/usr/bin:/bin
      """;

  /// The sources of the scripts, without a repository, in a directory with a space in its name.
  private static final String CLONE =
      """
      mkdir -p 'my clone/app/src' maven; cd 'my clone'; mkdir core agent api extensions; touch pom.xml
      cp "$ROOT/consul" .; cp -R "$ROOT/app/src/build" "$ROOT/app/src/dist" app/src
      echo first >app/src/consul.jar; echo library >app/src/library.jar; touch app/src/consul-providers.jar
      mkdir tests; cp "$ROOT/tests/need-node" tests; echo 'echo v26.0.0' >../maven/node; touch ../maven/npm
      mv ../mvn ../maven; chmod +x ../maven/*; PATH=$FOLDER/maven:$PATH
      fake_jdk "$FOLDER/jdk" 25; JAVA_HOME=$FOLDER/jdk
      """;

  private static final String FAKE_MAVEN =
      """
      #!/bin/sh
      set -e
      echo '[INFO] Downloading from central: a.jar'
      echo '[INFO] Building consul-kv-app 1.0    [1/1]'
      stage=$PWD/app/target/stage
      rm -rf "$stage"; cp -R app/src/dist "$stage"; mkdir "$stage/lib"; cp app/src/*.jar "$stage/lib"
      sh app/src/build/write-release . 1.0 "$stage/lib/release"
      sh app/src/build/finish-dist "$stage" app/target/dist true
      """;

  private static final String FAKE_JAVA =
      """
      #!/bin/sh
      for argument; do
        case $argument in
          -XX:AOTCacheOutput=*) echo cache >"${argument#*=}" ;;
          -http-port=*) echo 'snapshot complete'; touch "ready-${argument#*=}"; exec sleep 600 ;;
          *.StartupCacheTraining)
            ready=ready-${CONSUL_HTTP_ADDR#*:}
            until [ -e "$ready" ]; do sleep 0.1; done
            for victim in $(sed -n 's/^!//p'); do kill -9 "$victim"; rm -f "$ready"; done
            exit ;;
        esac
      done
      echo "$0 $*"
      """;

  private static final String WRONG_ROLE = "running with the JVM options of another role";

  @TempDir private Path folder = Path.of("");

  @Test
  void theFirstCommandBuildsAndLeavesTheCachesToTheBackground() throws Exception {
    String script =
        """
        ./consul version >output
        await test -f app/target/dist/aot/trained; app/target/dist/bin/train
        ./consul members >>output
        sed 's/.*Main /ran /' output; echo app/target/dist/aot/*.aot | sed 's,[a-z/]*/,,g'
        """;

    assertThat(withBusyBox(CLONE + script))
        .containsSubsequence("building with Maven", "downloading", "compiling app [1/1]\n")
        .containsOnlyOnce("making start-up caches in the background")
        .endsWith(
            """
            ran version
            ran members
            client.aot command-large.aot command-run.aot command-tls.aot command.aot dev.aot server.aot
            """);
  }

  @ParameterizedTest
  @CsvSource({
    "rm ../maven/node, the PATH has none",
    "rm ../maven/npm, needs npm",
    "echo 'echo v24.1.0' >../maven/node, the PATH has v24.1.0"
  })
  void aBuildWithoutNodeJsSaysWhereToGetIt(String damage, String problem) throws Exception {
    assertThat(withBusyBox(CLONE + damage + "; ! ./consul version"))
        .hasLineCount(1)
        .contains(problem, "https://nodejs.org");
  }

  @ParameterizedTest
  @CsvSource({
    "'', kv put a https://example.com, command",
    "CONSUL_HTTP_ADDR=127.0.0.1:8500 CONSUL_HTTP_SSL=false, members, command",
    "CONSUL_HTTP_ADDR=https://127.0.0.1:8501, members, command-tls",
    "CONSUL_HTTP_SSL=true, members, command-tls",
    "'', kv get -context=production a, command-tls",
    "mkdir -p .config/consul-kv; : >.config/consul-kv/contexts.json, members, command-tls",
    "'', lock a true, command-run",
    "CONSUL_HTTP_SSL=true, lock a true, command-large",
    "'', kv get -http-addr=https://127.0.0.1:8501 a, command-tls",
    "'', kv get --http-addr https://127.0.0.1:8501 a, command-tls",
    "CONSUL_HTTP_SSL=false, services register -name=web, command",
    "CONSUL_HTTP_SSL=false, services register web.hcl, command-run",
    "CONSUL_HTTP_SSL=true, services register web.json, command-large",
    "CONSUL_HTTP_SSL=true, snapshot save a, command-large"
  })
  void aCommandGetsTheSmallestCacheThatSuitsIt(String variables, String command, String cache)
      throws Exception {
    String script =
        """
        . "$ROOT/app/src/dist/libexec/command-cache.sh"
        cd "$(mktemp -d)"; HOME=$PWD; unset XDG_CONFIG_HOME; trap 'rm -r "$HOME"' EXIT
        %s
        find_command_cache %s; echo "$_cache_name"
        """
            .formatted(variables, command);

    assertThat(withBusyBox(script)).isEqualTo(cache + "\n");
  }

  @Test
  void aBuildReplacesOnlyChangedFilesAndThenRemovesTheCaches() throws Exception {
    String script =
        """
        ./consul version; dist=app/target/dist; await test -f $dist/aot/trained; $dist/bin/train
        files() { stat -c '%i %Y %n' $dist/aot/* $dist/bin/* $dist/lib/*; }
        before=$(files); mvn; [ "$(files)" = "$before" ]
        exec 3<$dist/lib/consul.jar
        echo other >app/src/consul.jar; rm app/src/library.jar; mvn
        cat - $dist/lib/consul.jar <&3; [ ! -e $dist/lib/library.jar ]; [ ! -e $dist/aot ]
        """;

    assertThat(withBusyBox(CLONE + script)).endsWith("first\nother\n");
  }

  @Test
  void anInterruptedBuildLeavesNothingThatWasMadeFromTheOldJars() throws Exception {
    String script =
        """
        dist=app/target/dist; mkdir -p $dist/aot; mvn; mkdir $dist/aot; touch $dist/aot/trained $dist/share/sbom.cdx.json
        mvn; [ -e $dist/share/sbom.cdx.json ]
        printf '#!/bin/sh\\n/bin/mv "$@"; [ "$1" != -f ]' >../maven/mv; chmod +x ../maven/mv
        echo other >app/src/consul.jar; mvn || echo interrupted
        cat $dist/lib/consul.jar; [ ! -e $dist/aot ]; [ ! -e $dist/share/sbom.cdx.json ]
        """;

    assertThat(withBusyBox(CLONE + script)).endsWith("interrupted\nother\n");
  }

  @Test
  void aBuildThatCannotWriteFails() throws Exception {
    String script =
        """
        mkdir app/target; mount -t tmpfs -o nr_inodes=3 none app/target
        ./consul version || echo "full: $?"
        rm -r app/target/*; ln -s 1 app/target/build.lock; mount -o remount,ro app/target
        ./consul version || echo "read-only: $?"
        """;

    assertThat(withBusyBox(CLONE + script))
        .containsSubsequence("the build failed", "full: 1", "read-only: 1");
  }

  @Test
  void commandsThatStartTogetherBuildOnce() throws Exception {
    assertThat(withBusyBox(CLONE + "./consul one & ./consul two; wait $!"))
        .containsOnlyOnce("building with Maven")
        .contains("Main one\n", "Main two\n");
  }

  @Test
  void aLockWhosePidBelongsToAnotherProgramIsIgnored() throws Exception {
    String script =
        "mkdir app/target; sleep 600 & ln -s $! app/target/build.lock; ./consul version";

    assertThat(withBusyBox(CLONE + script)).contains("Main version").doesNotContain("waiting");
  }

  @ParameterizedTest
  @CsvSource({
    "/opt/homebrew/opt/openjdk@25/libexec/openjdk.jdk/Contents/Home, 25.0.1",
    "/usr/local/opt/openjdk/libexec/openjdk.jdk/Contents/Home, 25",
    "/usr/local/registered, 25",
    "/usr/lib/jvm/z, 25-ea",
    "/usr/lib/jvm/z, 26.0.1"
  })
  void findsJdk25OrElseALaterOne(String jdk, String version) throws Exception {
    String script =
        """
        for directory in /opt /usr/lib/jvm /usr/libexec /usr/local; do mount -t tmpfs none $directory; done
        printf '#!/bin/sh\\necho /usr/local/registered' >/usr/libexec/java_home; chmod +x /usr/libexec/java_home
        fake_jdk /usr/lib/jvm/a 1.8.0_402; fake_jdk /usr/lib/jvm/b 21.0.2; JAVA_HOME=/usr/lib/jvm/b
        ! app/src/dist/bin/consul version
        fake_jdk /opt/jdk-27 27; fake_jdk "$jdk" "$version"
        mkdir app/src/dist/aot; touch app/src/dist/aot/server.aot
        app/src/dist/bin/consul agent -server
        """;

    String output = withBusyBox("jdk=" + jdk + " version=" + version + "\n" + CLONE + script);

    assertThat(output).contains("cannot find a JDK 25", "\n" + jdk + "/bin/java ", "agent.options");
    assertThat(output.contains("server.options")).isEqualTo(version.startsWith("25"));
    assertThat(output.contains("AOTCache")).isEqualTo(version.startsWith("25"));
  }

  @ParameterizedTest
  @CsvSource({"3, max, true", "0-3, max, false", "'0,2', 200000, false", "0-3, 100000, true"})
  void aServerWithOneProcessorGetsItsOwnOptions(String cpus, String quota, boolean hasOne)
      throws Exception {
    String script =
        """
        fake_jdk /tmp/jdk 25; export JAVA_HOME=/tmp/jdk
        mount -t tmpfs none /sys; mkdir -p /sys/fs/cgroup; echo "$quota 100000" >/sys/fs/cgroup/cpu.max
        mount -t tmpfs none /proc; mkdir /proc/self; printf 'Cpus_allowed_list:\\t%s\\n' "$cpus" >/proc/self/status
        app/src/dist/bin/consul agent -server
        """;

    String output = withBusyBox("cpus=" + cpus + " quota=" + quota + "\n" + CLONE + script);

    assertThat(output).contains("server.options");
    assertThat(output.contains("server-one-cpu.options")).isEqualTo(hasOne);
  }

  @Test
  void programsInheritVariablesAndEndWithAKilledCommand() throws Exception {
    String script =
        """
        start_agent -dev
        await "$DIST/bin/consul" kv put ready 1 >/dev/null
        env "a.b=$(printf 'one\\ntwo')" "$DIST/bin/consul" lock -shell=false first env
        "$DIST/bin/consul" lock second 'sleep 600 & echo $! >pid; wait' &
        await test -s pid; kill -9 $!
        ended() { ! grep -qs sleep /proc/$(cat pid)/cmdline; }; await ended
        """;

    assertThat(withBusyBox(script)).contains("a.b=one\ntwo\n").doesNotContain("SAVED");
  }

  /// Dash has no `exec -a`, so the launcher passes through Bash, which assigns variables.
  @Test
  void scriptChecksInheritTheVariablesOfTheUser() throws Exception {
    String script =
        """
        cp -R "$DIST" 'a "b'
        echo 'check { name = "a" args = ["cp", "/proc/self/environ", "seen"] interval = "1s" }' >a.hcl
        env -u SHLVL SHELLOPTS=nounset RANDOM=4 JAVA_TOOL_OPTIONS=-Da=b 'a "b/bin/consul' agent -dev \\
          -enable-script-checks -config-file=a.hcl >log 2>&1 &
        variables() { found=$(tr '\\0' '\\n' <seen) && [ -n "$found" ]; }; await variables; echo "$found"
        """;

    assertThat(run("", script).lines())
        .contains("SHELLOPTS=nounset", "RANDOM=4", "JAVA_TOOL_OPTIONS=-Da=b")
        .noneMatch(line -> line.matches("(JDK_JAVA_OPTIONS|SHLVL|CONSUL_).*"));
  }

  @Test
  void scriptChecksIgnoreTheSelectedContext() throws Exception {
    String script =
        """
        export XDG_CONFIG_HOME=$PWD; mkdir consul-kv; touch consul-kv/contexts.json
        echo 'check { name = "a" args = ["cp", "/proc/self/environ", "seen"] interval = "1s" }' >a.hcl
        "$DIST/bin/consul" agent -dev -enable-script-checks -config-file=a.hcl >log 2>&1 &
        variables() { found=$(tr '\\0' '\\n' <seen) && [ -n "$found" ]; }; await variables; echo "$found"
        """;

    assertThat(run("", script).lines()).contains("CONSUL_CONTEXT=none");
  }

  @ParameterizedTest
  @CsvSource({
    "-config-dir=., '', server",
    "-server, -XX:+UseG1GC, server",
    "-server, -XX:+UseSerialGC,",
    "-server=false, -XX:+UseSerialGC, client",
    "-dev, -XX:+UseParallelGC,"
  })
  void theSettingsOfACollectorApplyOnlyToIt(String flag, String options, @Nullable String role)
      throws Exception {
    Files.writeString(folder.resolve("a.hcl"), "# a comment without a line break");
    Files.writeString(folder.resolve("b.hcl"), "server = true");
    String start = "CONSUL_JAVA_OPTS=" + options + " \"$DIST/bin/consul\" agent " + flag;

    String command = withBusyBox("fake_jdk jdk 25; JAVA_HOME=jdk " + start);

    if (role == null) {
      assertThat(command).doesNotContain("-gc.options");
    } else {
      assertThat(command).contains(role + "-gc.options");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anAgentOfAReadOnlyInstallationIsFoundByItsName(boolean busyBox) throws Exception {
    String script =
        """
        mount --bind "$DIST" "$DIST"; mount -o remount,bind,ro "$DIST"
        start_agent -dev -pid-file=pid
        echo $(cat pid) $(./pgrep consul) $(./pgrep -x consul) $(pidof consul) | sed "s/\\b$!\\b/agent/g"
        ./pkill consul; wait $! || :
        grep -o 'Exit code' log
        """;

    assertThat(run("cp /usr/bin/pgrep /usr/bin/pkill .\n" + (busyBox ? ONLY_BUSYBOX : ""), script))
        .isEqualTo("agent agent agent agent\nExit code\n");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          server = /* x */ true |               | role=server options_role=client flag=-server
          server = /* x */ true | -server       |
          /* server = true */   |               | role=client options_role=server flag="-server=false"
          /* server = true */   | -server=false |
          '# server = true'     |               |
          """)
  void anAgentWarnsOfTheOptionsOfAnotherRole(
      String configuration, @Nullable String flag, @Nullable String details) throws Exception {
    Files.writeString(folder.resolve("agent.hcl"), configuration + "\n");

    String log =
        withBusyBox("start_agent -config-dir=. " + (flag == null ? "" : flag) + "; cat log");

    if (details == null) {
      assertThat(log).doesNotContain(WRONG_ROLE);
    } else {
      assertThat(log).contains(WRONG_ROLE, details);
    }
  }

  private String withBusyBox(String script) throws Exception {
    return run(ONLY_BUSYBOX, script);
  }

  /// Returns both outputs of a script, which must succeed. Its processes end with it.
  private String run(String preparation, String script) throws Exception {
    Files.writeString(folder.resolve("java"), FAKE_JAVA);
    Files.writeString(folder.resolve("mvn"), FAKE_MAVEN);
    Files.writeString(folder.resolve("script"), FUNCTIONS + script);
    String start = "set -e; ip link set lo up\n" + preparation + "exec /bin/sh script";
    var builder =
        new ProcessBuilder(
            "unshare", "--mount-proc", "--net", "--pid", "--kill-child", "sh", "-c", start);
    Map<String, String> environment = builder.directory(folder.toFile()).environment();
    environment.clear();
    environment.put("PATH", "/usr/bin:/bin:/usr/sbin:/sbin");
    environment.put("JAVA_HOME", System.getProperty("java.home"));
    environment.put("DIST", System.getProperty("consul.dist"));
    environment.put("ROOT", Path.of("..").toRealPath().toString());
    environment.put("FOLDER", folder.toString());
    environment.put("TMPDIR", folder.toString());
    Path output = folder.resolve("output");
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    try {
      boolean succeeded = process.waitFor(240, SECONDS) && process.exitValue() == 0;
      String text = Files.readString(output);
      assertThat(succeeded).as("the script has succeeded: %s", text).isTrue();
      return text;
    } finally {
      process.destroyForcibly();
    }
  }
}
