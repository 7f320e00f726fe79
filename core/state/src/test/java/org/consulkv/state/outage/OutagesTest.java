package org.consulkv.state.outage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.check.StartingOutput;
import org.consulkv.state.Command;
import org.consulkv.state.TestStore;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Transition;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// An outage begins when something is removed while it fails, and only health ends it.
///
/// The steps: `a=critical` reports the check of the instance `a` of `web`, and `a2=` that of its
/// second check. `n=` is a check of their node, `m=` its maintenance mode, and `k/a=` a key. `-a`
/// removes the subject, and `~a` only its check. `UP` and `DOWN` assert.
class OutagesTest {
  private final TestStore driver = new TestStore(4);
  private byte[] saved = {};

  @ParameterizedTest
  @CsvSource({
    // The restored status decides.
    "4, n=passing a=passing save n=critical restore -a UP",
    "4, a=passing save n=critical restore -a UP",
    "4, n=critical a=passing save n=passing restore -a DOWN n=passing DOWN",
    "4, n=critical a=passing save restore -a DOWN",
    "4, n=passing a=passing save n=critical restore -a restore -a UP",
    "4, a=passing save a=critical -a DOWN restore UP -a UP",
    "4, a=passing save a=critical ~a restore -a UP",
    "4, a=critical save m=critical restore -a DOWN",
    "4, n=passing save a=critical -a restore DOWN",
    "5, a=critical m=critical save restore -a UP",
    "5, n=passing save a=critical restore DOWN",
    "5, n=passing save a=passing restore UP",
    "5, n=passing save k/a=critical restore DOWN",
    "5, k/a=passing save k/a=critical -k/a DOWN restore UP -k/a UP",
    // The check is removed first.
    "4, a=critical ~a -a DOWN",
    "4, a=critical ~a -n DOWN",
    "4, a=critical ~a a=starting a=passing -a UP",
    "4, a=warning ~a -a UP",
    "4, a=passing n=critical ~n -n DOWN",
    "4, a=passing n=critical ~n -a UP",
    "4, k/a=critical ~k/a UP -k/a DOWN",
    // Replacements.
    "4, a=critical -a b=starting DOWN b=critical DOWN -b DOWN",
    "4, a=critical -a b=starting b=passing UP b=critical UP",
    "4, a=critical -a b=passing UP n=critical UP",
    "4, a=critical -a b=passing -b UP",
    "4, a=critical -a b=passing b=starting UP -b UP",
    "4, a=critical -a b=starting b2=starting b=passing DOWN b=critical DOWN",
    "4, a=critical -a n=critical b=passing DOWN n=passing UP n=critical UP",
    "5, a=critical -a b=starting -b DOWN",
    "5, a=critical -a a=starting -n DOWN",
    "5, a=critical -a b=starting ~b DOWN -b DOWN",
    "5, a=critical -a b=starting b2=starting b=passing -b DOWN",
    "4, k/a=critical -k/a k/a=starting DOWN -k/a DOWN",
    "4, k/a=critical -k/a k/b=starting DOWN k/b=critical DOWN k/b=passing UP -k/b UP",
    // Others beside it.
    "4, a=critical b=critical -a UP -b DOWN",
    "4, a=critical b=passing -a UP -b UP",
    "4, a=starting -a UP",
    "5, a=critical b=starting -a -b DOWN",
    "4, k/a=critical k/b=critical -k/a DOWN k/b=passing UP",
    "4, k/a=critical k/b=passing -k/a UP k/b=critical UP",
  })
  void holdsFromAVersionOn(int first, String steps) throws IOException {
    for (int version = first; version <= 5; version++) {
      new OutagesTest().run(version, steps);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "5, a=critical save a=passing, RESTORE >restored!;CHECK passing>critical",
    "5, a=passing save a=critical, RESTORE >restored;CHECK critical>passing",
    "5, a=warning save -a, RESTORE >restored;INSTANCE >registered;CHECK >warning",
    "5, a=passing save b=critical, RESTORE >restored;INSTANCE registered>deregistered",
    "5, a=passing save n=critical m=critical,"
        + " RESTORE >restored;MAINTENANCE on>off;CHECK critical>removed",
    "5, k/a=passing save k/a=critical k/b=passing,"
        + " RESTORE >restored;KEY passing>removed;KEY critical>passing",
    "5, a=passing k/a=passing save a=starting k/a=starting,"
        + " RESTORE >restored;CHECK starting>passing;KEY starting>passing",
    "5, a=critical k/a=critical save, RESTORE >restored",
    "4, a=critical save a=passing, RESTORE >restored",
  })
  void aRestoreRecordsItsChangesWithOneFailureAtMost(int version, String steps, String expected)
      throws IOException {
    run(version, steps + " restore");

    List<String> rows = new ArrayList<>();
    Activity.after(driver.store.snapshot(), 0, WatchSet.NONE)
        .forEachRemaining(row -> {
          Transition it = row.transition();
          if (row.index() == driver.index()) {
            rows.add(
                it.subject().kind()
                    + " "
                    + it.from()
                    + ">"
                    + it.to()
                    + (it.isFailure() ? "!" : ""));
          }
        });
    assertThat(String.join(";", rows)).isEqualTo(expected);
  }

  private void run(int version, String steps) throws IOException {
    driver.apply(new Command.RaiseVersion(version));
    var cache = new OutageCache();
    String done = "version " + version + ":";
    for (String step : steps.split(" ", -1)) {
      done += " " + step;
      switch (step) {
        case "save" -> saved = driver.image();
        case "restore" -> restore();
        case "UP", "DOWN" ->
            assertThat(Outages.of(driver.store.snapshot(), 0).present().isEmpty() ? "UP" : "DOWN")
                .as(done)
                .isEqualTo(step);
        default -> change(step);
      }
      assertThat(cache.present(driver.store.snapshot(), 0))
          .as(done)
          .isEqualTo(Outages.of(driver.store.snapshot(), 0).present());
    }
  }

  /// A server that has started from a snapshot must record the same rows.
  private void restore() throws IOException {
    var restarted = new TestStore(4);
    restarted.restore(driver.image());
    for (TestStore server : List.of(driver, restarted)) {
      server.apply(
          new RestoreCommand.Begin(7),
          new RestoreCommand.Chunk(7, 0, Bytes.owning(saved)),
          new RestoreCommand.Commit(7, 1, null));
    }
    assertThat(restarted.image()).isEqualTo(driver.image());
  }

  private void change(String step) {
    String name = step.substring(1);
    boolean isKey = step.contains("/");
    if (step.startsWith("-")) {
      driver.apply(
          isKey
              ? new KvCommand.Delete(Key.of(name))
              : new CatalogCommand.Deregister("n", name.equals("n") ? "" : name, ""));
    } else if (step.startsWith("~")) {
      driver.apply(
          isKey
              ? new ExtendedKvCommand.Bind(
                  Key.of(name), new Binding(List.of(), null, Duration.ZERO))
              : new CatalogCommand.Deregister("n", "", name));
    } else {
      String[] parts = step.split("=", 2);
      boolean starts = parts[1].equals("starting");
      report(parts[0], starts ? Check.CRITICAL : parts[1], starts ? StartingOutput.TEXT : "why");
    }
  }

  private void report(String name, String status, String output) {
    if (name.contains("/")) {
      reportKey(Key.of(name), status, output);
    } else if (name.equals("n") || name.equals("m")) {
      String id = name.equals("m") ? Check.NODE_MAINTENANCE : name;
      driver.register("n", Check.of("n", id, id, status).withResult(status, output));
    } else {
      String instance = name.substring(0, 1);
      driver.register(
          "n",
          Service.of("n", instance, "web", 80),
          TestStore.check("n", name, instance, status).withResult(status, output));
    }
  }

  private void reportKey(Key key, String status, String output) {
    var own = new Binding.OwnCheck("n", "ttl", "", Bytes.EMPTY, Duration.ofHours(1), "critical");
    driver.apply(
        new CatalogCommand.Register(TestStore.node("n"), false, Optional.empty(), List.of()),
        new KvCommand.Set(key, Bytes.EMPTY, 0),
        new ExtendedKvCommand.Bind(key, new Binding(List.of(), own, Duration.ZERO)));
    var bound = driver.store.snapshot().first(BindingTables.ID, key, WatchSet.NONE).orElseThrow();
    var result = new ExtendedKvCommand.CheckResult(bound.ownId(), status, output);
    driver.apply(new ExtendedKvCommand.Report("n", List.of(result), ""));
  }
}
