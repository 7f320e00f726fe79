package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// `-guard` of `consul kv put` and `sync`, with real processes and least permissions.
@ProcessTier
class KvGuardTest {
  private static final String KEYS = "key_prefix \"app/\" { policy = \"write\" } ";
  private static final String SERVICE = SecuredServer.READ_SERVICE + SecuredServer.READ_NODE;

  /// `health` sets the check of `web`. `guarded` starts a command, and waits for its write.
  private static final String FUNCTIONS =
      """
      api() { curl -sf -H 'X-Consul-Token: root' "$CONSUL_HTTP_ADDR/v1/$1" "${@:2}"; }
      put() { api "kv/$1" -X PUT -d "$2" >/dev/null; }
      show() { echo "$1=$(api "kv/$1?raw" || echo none)"; }
      health() {
        api catalog/register -X PUT -o /dev/null -d '{"Node": "n", "SkipNodeUpdate": true,
          "Address": "10.0.0.9", "Check": {"Name": "protected", "ServiceID": "web",
          "Status": "'$1'", "Output": "pool is empty"}}'
      }
      guarded() {
        rm -f log; consul kv "$1" -guard=web "-bake=${bake-1m}" "${@:2}" >log 2>&1 &
        await grep -q 'passing.* left' log
      }
      finish() { wait $! || echo "status $?"; cat log; }
      """;

  @TempDir private Path folder = Path.of("");

  @Test
  void withdrawsABadValueFromAReaderThatKnowsNothingOfGuards() throws Exception {
    String script =
        """
        put app/pool 10
        export -f api health
        consul watch -type=key -key=app/pool -shell=false bash -c \
          'if grep -q YmFk; then health critical; else health passing; fi; touch ready' &
        await test -e ready
        consul kv put -guard=web -bake=1s app/pool 20
        consul kv put -guard=web app/pool bad || echo "status $?"
        show app/pool; api kv-history/app/pool
        """;
    assertThat(run(true, KEYS + SERVICE, script))
        .containsSubsequence(
            "consul kv rollback -at=",
            "web: 1 of 1 passing, 1s left",
            "Success!",
            "Error! web on n fails: protected: pool is empty",
            "The change was undone",
            "status 1",
            "app/pool=20",
            "Guard undid the change at index",
            "pool is empty");
  }

  @Test
  void undoesExactlyTheKeysOfALargeSync() throws Exception {
    String script =
        """
        put 'app/changed?flags=7' old; put 'app/deleted?flags=8' old
        mkdir files; echo new >files/changed; for n in {1..200}; do echo >files/$n; done
        guarded sync -prune files app/
        put app/other theirs; health critical; finish
        api 'kv/app/?keys' | tr -d ' \\n'; show app/changed; api 'kv/app/?recurse' | tr -d ' \\n'
        """;
    assertThat(run(true, KEYS + SERVICE, script))
        .contains("status 1", "The change was undone", "app/changed=old")
        .contains("[\"app/changed\",\"app/deleted\",\"app/other\"]", "\"Flags\":7", "\"Flags\":8");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void undoesBothSidesOfAMove(boolean hasHistory) throws Exception {
    String script =
        """
        export TMPDIR=$PWD
        put 'app/from/a?flags=7' new; put app/from/b b; put 'app/to/a?flags=8' old; put app/to/c c
        all() { consul kv export app/; }; all >before
        guarded mv -overwrite -prune app/from/ app/to/; show app/from/a; show app/to/a
        health critical; finish; all | diff before -
        health passing; guarded mv app/from/a app/from/a2; kill $!; finish; all | diff before -
        guarded mv -overwrite -prune app/from/ app/to/; kill -KILL $!; finish
        sed -n 's/^  //p' log | bash -e; all | diff before -
        guarded mv app/from/b app/to/; put app/from/b theirs; health critical; finish; show app/to/b
        health passing; consul kv mv -guard=web -bake=100ms app/to/ app/last/; show app/last/c
        """;
    assertThat(run(hasHistory, KEYS + SERVICE, script))
        .containsSubsequence(
            "app/from/a=none\napp/to/a=new",
            "The change was undone",
            "The change was undone",
            "somebody else has changed \"app/from/b\"",
            "app/to/b=b",
            "Success! Moved",
            "app/last/c=c");
  }

  @Test
  void undoesASyncBesideAKeyWhoseHealthHasChanged() throws Exception {
    String script =
        """
        put app/a old; put app/checked 1
        api kv-health/app/checked -X PUT -d '{"Checks": [{"Node": "n", "CheckID": "protected"}]}'
        mkdir files; echo new >files/a
        guarded sync files app/; health critical; finish; show app/a
        """;
    assertThat(run(true, KEYS + SERVICE, script))
        .containsSubsequence("The change was undone", "app/a=old");
  }

  @Test
  void keepsALaterChangeAndRemovesACreatedKeyWithoutHistory() throws Exception {
    String script =
        """
        guarded put app/a mine; put app/a theirs; health critical; finish; show app/a
        health passing; guarded put app/b mine; health warning; finish; show app/b
        """;
    String keys = "key \"app/a\" { policy = \"write\" } key \"app/b\" { policy = \"write\" } ";
    assertThat(run(false, keys + SERVICE, script))
        .containsSubsequence(
            "status 1", "somebody else has changed", "app/a=theirs", "was undone", "app/b=none");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void undoesAnInterruptedChangeAndPrintsCommandsForAKilledOne(boolean hasHistory)
      throws Exception {
    String script =
        """
        put app/a s3cret; mkdir files; echo -n new >files/a; echo >files/b
        export TMPDIR=$PWD
        guarded sync files app/; kill $!; finish; show app/a
        [ "$(tail -n 1 log)" = 'The command was interrupted.' ]; [ $(grep -c ^The.command log) = 1 ]
        guarded sync files app/; kill -KILL $!; finish; show app/a
        sed -n 's/^  //p' log | bash -e
        show app/a; show app/b; ! grep s3cret log
        """;
    assertThat(run(hasHistory, KEYS + SERVICE, script))
        .contains(hasHistory ? "kv rollback" : "kv import")
        .containsSubsequence(
            "status 1", "was undone", "app/a=s3cret", "app/a=new", "app/a=s3cret", "app/b=none");
  }

  @Test
  void refusesBeforeWriting() throws Exception {
    String script =
        """
        ! consul kv put -guard=web app/a 1
        ! consul kv put -guard=web -ttl=1m app/a 1
        ! consul kv put -token=root -guard=wbe app/a 1
        consul kv put -token=root -guard=wbe -guard-allow-empty app/b 1
        show app/a
        """;
    assertThat(run(true, KEYS + SecuredServer.READ_SERVICE, script))
        .containsSubsequence(
            "may not read all", "with -ttl", "-guard-allow-empty", "Success!", "app/a=none");
  }

  @Test
  void letsARepairThroughAndTakesTheReleaseOfALockForNoChange() throws Exception {
    String script =
        """
        health critical; bake=1s guarded put app/a good; health passing; finish
        guarded put app/a bad
        id=$(api session/create -X PUT -d '{}' | jq -r .ID)
        put "app/a?acquire=$id" bad; api session/destroy/$id -X PUT -o /dev/null
        health critical; finish; show app/a
        """;
    assertThat(run(true, KEYS + SERVICE, script))
        .containsSubsequence("0 of 1 passing", "Success!", "status 1", "was undone", "app/a=good");
  }

  @Test
  void takesAnInstanceThatWasRemovedDuringAPauseForFailed() throws Exception {
    String script =
        """
        other='{"Node": "other", "Address": "10.0.0.8", "Service": {"Service": "web"}}'
        api catalog/register -X PUT -o /dev/null -d "$other"
        guarded put app/a bad; kill -STOP $!
        api catalog/deregister -X PUT -o /dev/null -d '{"Node": "other"}'
        api 'kv/absent?index=999999&wait=2s' || :
        kill -CONT $!; finish; show app/a
        """;
    assertThat(
            run(
                true,
                KEYS
                    + "service \"web\" { policy = \"read\" } node_prefix \"\" { policy = \"read\""
                    + " }",
                script))
        .containsSubsequence(
            "status 1", "web on other has disappeared", "was undone", "app/a=none");
  }

  @Test
  void undoesALargeSyncWithASmallHeap() throws Exception {
    String script =
        """
        fill() { for n in {1..34}; do head -c 400000 /dev/urandom >files/$n; done; }
        mkdir files; fill; consul kv sync files app/ >/dev/null; cp files/7 former; fill
        export TMPDIR=$PWD CONSUL_JAVA_OPTS=-Xmx64m
        guarded sync files app/; health critical; finish; api 'kv/app/7?raw' | cmp - former
        """;
    assertThat(run(false, KEYS + SERVICE, script)).contains("status 1", "was undone");
  }

  @Test
  void retriesAStoppedRolloutAndNeverUndoesToRefusedFiles() throws Exception {
    String script =
        """
        refused() { api health/service/job | grep -q Refused; }
        job() { consul kv "$1" -token=root -guard=job -bake=1s "${@:2}" || echo "status $?"; }
        put app/check true
        consul services run -token=root -name=job -config=app/:files -validate='sh {}/check' \
          -reload=CONT -bake=1s -drain=0s -- sleep 600 2>run.log & run=$!
        await consul health -token=root job >/dev/null
        job put other/check true
        put app/check "test -e $PWD/ready"; await refused
        job put app/check false
        mkdir source; echo -n "test -e $PWD/ready" >source/check
        job sync source app/
        touch ready; job sync source app/; cmp source/check files/check
        job put app/check "test -e $PWD/later"; touch later; job put app/check "test -e $PWD/later"
        grep -q later files/check
        kill $run; wait $run || :
        """;
    assertThat(run(true, KEYS + SERVICE, script))
        .containsSubsequence(
            "which this write does not change",
            "status 1",
            "replaced files that were refused",
            "status 1",
            "has refused the change",
            "status 1",
            "again on the canary",
            "1 of 1 have loaded",
            "Success!",
            "was undone",
            "again on the canary",
            "Success!");
  }

  @Test
  void failsToRepeatADeletionThatWasRefused() throws Exception {
    String script =
        """
        refused() { api health/service/job | grep -q Refused; }
        put app/needed 1; put app/other 1
        consul services run -token=root -name=job -config=app/:files -validate='test -e {}/needed' \
          -reload=CONT -bake=1s -drain=0s -- sleep 600 2>run.log & run=$!
        await consul health -token=root job >/dev/null
        consul kv delete app/needed; await refused
        consul kv delete -token=root -guard=job -bake=1s app/needed || echo "status $?"
        kill $run; wait $run || :
        """;
    assertThat(run(true, KEYS + SERVICE, script))
        .containsSubsequence("has refused the change", "Nothing was undone", "status 1");
  }

  private String run(boolean hasHistory, String rules, String script) throws Exception {
    try (var secured = new SecuredServer(true, "kv_history { enabled = " + hasHistory + " }")) {
      Await.until(() ->
          secured.agent.get("/v1/kv-history/a?token=root").startsWith(hasHistory ? "404" : "400"));
      return BashScript.run(
          FUNCTIONS + script,
          folder,
          Map.of(
              "CONSUL_HTTP_ADDR",
              "127.0.0.1:" + secured.agent.port,
              "CONSUL_HTTP_TOKEN",
              secured.token(rules).secret()));
    }
  }
}
