package org.consulkv.app;

import java.nio.file.Path;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `consul services run -config` gives nginx its files, with ACLs and the least permissions. Each
/// script has its own network and processes, which needs root.
@ProgramTier
@Timeout(240)
class ConfigurationFilesTest {

  /// - `put BODY` stores a configuration whose server has this body.
  /// - `says TEXT` tests the answer of nginx.
  /// - `published FILTER` tests the publication of the instance with jq.
  private static final String FUNCTIONS =
      """
      ACL="$ACL kv_history { enabled = true }"
      cluster 'node "_agentless" { policy = "write" }
        node_prefix "" { policy = "read" } key_prefix "config/web/" { policy = "read" }'
      put() { sed "s|return 200 up;|$1|" nginx.conf | admin kv/config/web/nginx.conf -X PUT --data-binary @- -o /dev/null; }
      says() { [ "$(curl -s localhost:8080)" = $1 ]; }
      published() { admin health/checks/web | jq -e ".[] | select(.Name == \\"Configuration\\").Notes | fromjson | $1" >/dev/null; }
      proven() { published '.Proven.Version == .Version'; }
      passes() { [ "$(admin 'health/service/web?passing' | jq length)" = 1 ]; }
      ip address add 10.1.0.1 dev lo
      NGINX="$WEB_SERVER -p $PWD -e nginx.log"
      RUN="$RUN -config=config/web/:files -drain=0s -http=http://10.1.0.1:8080 -interval=1s"
      """;

  @TempDir private Path folder = Path.of("");

  @ParameterizedTest
  @ValueSource(strings = {"local", "agentless"})
  void aSignalLoadsOnlyValidFilesAndChangesNoStatus(String kind) throws Exception {
    run(
        kind,
        """
        $RUN -- true 2>run.log & status $! 1; grep -q 'no keys' run.log
        put 'return 200 one;'
        $RUN -reload=HUP -bake=1s -validate-timeout=2s \\
          -validate="if [ -e {}/hang ]; then tail -f /dev/null; fi; $NGINX -t -c {}/nginx.conf" \\
          -- $NGINX -c files/nginx.conf 2>run.log & run=$!
        await passes; says one; pid=$(cat nginx.pid)
        [ $(stat -Lc %a files/nginx.conf) = 600 ]
        changed() { admin health/checks/web | jq '.[] | select(.Name == "Process").ModifyIndex'; }
        before=$(changed)

        put 'return 200 two;'; await says two; await published '.Wave == 1'; await proven
        put 'nonsense;'; await published '.Refused.Reason == "-validate exited with 1"'
        grep -q 'unknown directive' run.log
        put 'return 200 two;'; admin kv/config/web/hang -X PUT -d x -o /dev/null
        await published '.Refused.Reason | test("has not ended within 2s")'; await none tail
        admin kv/config/web/hang/below -X PUT -d x -o /dev/null
        await published '.Refused.Reason | test("both a file and a directory")'
        admin 'kv/config/web/?recurse' -X DELETE -o /dev/null; await grep -q 'stay as they are' run.log
        says two; passes; grep -q two files/nginx.conf
        [ $(cat nginx.pid) = $pid ]; [ $(changed) = $before ]
        kill $run; status $run 0; await unlisted

        kill $server; wait $server || :
        $RUN -- $NGINX -c files/nginx.conf 2>run.log &
        await says two
        """);
  }

  @ParameterizedTest
  @ValueSource(strings = {"local", "agentless"})
  void aRestartGoesBackFromFilesThatKillTheProgram(String kind) throws Exception {
    run(
        kind,
        """
        put 'return 200 one;'
        $RUN -grace=4s -bake=1s -- $NGINX -c files/nginx.conf 2>run.log & run=$!
        await passes; created=$(admin catalog/service/web | jq '.[].CreateIndex')
        put 'return 200 two;'; await says two; await passes; await proven

        put 'nonsense;'; await published '.Refused.Reason == "the program exited with 1"'
        await says two; await passes
        sed s/8080/8081/ nginx.conf | admin kv/config/web/nginx.conf -X PUT --data-binary @- -o /dev/null
        await published '.Refused.Reason | test("did not listen within 4s")'
        await says two; await passes

        guarded() { consul kv put -token=root -guard=web -bake=3s "$@" 2>guard.log; }
        guarded config/wbe/nginx.conf x || :; grep -q 'which this write does not change' guard.log
        put 'return 200 two;'
        guarded config/web/nginx.conf "$(sed 's/200 up/500 bad/' nginx.conf)" & status $! 1
        await says two; await passes

        put "if (-f $PWD/down) { return 500 bad; } return 200 fragile;"; await says fragile; await proven
        chmod a+x .; touch down; await says bad
        fails() { admin health/state/critical | jq -e 'map(.Name) == ["HTTP"]' >/dev/null; }
        await fails
        put 'return 200 three;'; await says three; await passes; published '.Wave == 0'

        consul maint -enable -service=web -reason=repair
        put 'return 200 four;'; await says four; put 'return 200 five;'; await says five
        admin health/checks/web | grep -q repair
        [ $(admin catalog/service/web | jq '.[].CreateIndex') = $created ]

        kill $run; status $run 0; none nginx
        $RUN -grace=4s -bake=1s -- $NGINX -c files/nginx.conf 2>run.log & run=$!
        await says five
        maintained() { admin health/state/critical | jq -e 'map(.Notes) == ["repair"]' >/dev/null; }
        await maintained
        consul maint -disable -service=web; await passes
        kill $run; status $run 0; await unlisted; none nginx
        """);
  }

  @Test
  void anInstanceHealsItselfAndNoStartLoadsWhatItHasRefused() throws Exception {
    run(
        "local",
        """
        start() { $RUN -reload=HUP -bake=3s -- $NGINX -c files/nginx.conf 2>>run.log & run=$!; await passes; }
        put 'return 200 good;'; start; await proven
        put 'return 200 unproven;'; await says unproven
        put 'return 500 bad;'; await published '.Refused.Reason == "the check HTTP fails"'
        await says good; await passes

        consul services run -name=web -id=new -drain=0s -config=config/web/:new -- grep -q good new/nginx.conf
        rm -r files; await grep -qs good files/nginx.conf; await test -e files/..rollout
        kill $run; status $run 0; await unlisted
        start; says good; published '.Refused != null'; proven
        put 'return 200 fixed;'; await says fixed
        """);
  }

  @Test
  void aLateExitReturnsToTheProvenFilesAlsoAfterAnotherWrite() throws Exception {
    run(
        "local",
        """
        put 'return 200 good;'
        $RUN -reload=HUP -bake=5s -- $NGINX -c files/nginx.conf 2>run.log &
        await passes; await proven
        put 'return 200 fatal;'; await says fatal
        admin kv/config/web/other -X PUT -d x -o /dev/null; await test -e files/other
        kill $(cat nginx.pid); await published '.Refused.Reason == "the program exited with 0"'
        await says good; await passes; test ! -e files/other

        rm -r files; put 'return 200 fixed;'; await says fixed
        """);
  }

  @Test
  void aRefusalFromBeforeARestoreIntoANewClusterUndoesNoGoodChange() throws Exception {
    run(
        "agentless",
        """
        put 'return 200 one;'
        $RUN -reload=HUP -bake=1s -validate="$NGINX -t -c {}/nginx.conf" \\
          -- $NGINX -c files/nginx.conf 2>run.log &
        await passes; await proven; admin snapshot -o old.snap
        admin 'kv/filler[1-200]' -X PUT -d x >/dev/null
        put 'nonsense;'; await published '.Refused.Index > 200'

        kill -9 $server; await gone $server; rm -r data; server
        admin snapshot -X PUT --data-binary @old.snap
        await published '.Refused != null'; await passes
        sed 's/200 up/200 two/' nginx.conf |
          consul kv put -token=root -guard=web -bake=1s config/web/nginx.conf - >guard.log 2>&1
        await says two
        """);
  }

  @Test
  void aDotNameMakesAFileAndAVersionButAControlKeyNeither() throws Exception {
    run(
        "local",
        """
        put 'return 200 one;'
        $RUN -reload=HUP -bake=1h -- $NGINX -c files/nginx.conf 2>run.log &
        await passes
        first=$(admin health/checks/web | jq '.[] | select(.Name == "Configuration").Notes | fromjson.Version')
        for key in .lock ..other 'holder?flags=16210313421097356768' .env; do
          admin "kv/config/web/$key" -X PUT -d x -o /dev/null
        done
        await test -e files/.env; published ".Version != $first"
        for name in .lock ..other holder; do test ! -e files/$name; done
        admin kv/config/web/.env -X DELETE -o /dev/null; await published ".Version == $first"
        """);
  }

  @Test
  void aLocalFaultIsNoRefusalAndIsRetried() throws Exception {
    run(
        "local",
        """
        put 'return 200 one;'
        $RUN -reload=HUP -- $NGINX -c files/nginx.conf 2>run.log &
        await passes; mkdir files/extra; touch files/extra/foreign
        admin kv/config/web/extra/key -X PUT -d x -o /dev/null
        await published '.Fault != null and .Refused == null'
        rm -r files/extra; await test -e files/extra/key; await published '.Fault == null'
        """);
  }

  @Test
  void aCrashAfterAWithdrawalDoesNotBringTheWithdrawnFilesBack() throws Exception {
    run(
        "local",
        """
        put 'return 200 good;'
        $RUN -reload=HUP -- $NGINX -c files/nginx.conf 2>run.log &
        await passes
        put 'return 200 bad;'; await says bad
        put 'return 200 good;'; await says good
        kill $(cat nginx.pid); await grep -q 'started once more' run.log
        await says good; await passes; published '.Refused == null'
        """);
  }

  @Test
  void aProgramThatNeverListensAgainIsReportedAsFailed() throws Exception {
    run(
        "local",
        """
        put 'return 200 one;'
        $RUN -grace=3s -- sh -c "mkdir once || exec tail -f /dev/null; exec $NGINX -c files/nginx.conf" 2>run.log & run=$!
        await passes; put 'return 200 two;'
        status $run 127; none tail; await check '*former files either*'
        """);
  }

  private void run(String kind, String script) throws Exception {
    String _ = SupervisionTest.run(kind, FUNCTIONS + script, folder);
  }
}
