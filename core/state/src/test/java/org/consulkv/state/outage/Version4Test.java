package org.consulkv.state.outage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Snapshot;
import org.consulkv.state.TestStore;
import org.consulkv.state.activity.Activity;
import org.consulkv.state.activity.Dismissal;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.query.QueryQueries;
import org.consulkv.state.query.QueryTable;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The notes are spelled out as release 2.2 writes them.
class Version4Test {
  private final TestStore driver = new TestStore(4);
  private Command dismissWeb = new Command.Ignored(0);

  @BeforeEach
  void killTwoServices() {
    for (String name : List.of("web", "db")) {
      Check check = TestStore.check("n", name, name, Check.CRITICAL);
      driver.register("n", Service.of("n", name, name, 80), check.withResult(Check.CRITICAL, "x"));
      driver.apply(new CatalogCommand.Deregister("n", name, ""));
    }
    Activity web = Outages.of(state(), 0).present().getFirst().removal();
    dismissWeb = note(1, "dismissal", "" + web.id(), "" + web.index(), "0", "n", "web", "", "", "");
  }

  private static Command note(int id, String... tags) {
    var none = PreparedQuery.Failover.NONE;
    var content =
        new PreparedQuery.ServiceQuery(
            "consul-outage-note", none, false, null, "", List.of(tags), null, null, false);
    return new QueryCommand.Put(
        new PreparedQuery(
            QueryId.reserved(id), "", "", "", content, "", PreparedQuery.Template.NONE, 0, 0));
  }

  private Snapshot state() {
    return driver.store.snapshot();
  }

  private void restore(byte[] image) {
    driver.apply(
        new RestoreCommand.Begin(7),
        new RestoreCommand.Chunk(7, 0, Bytes.owning(image)),
        new RestoreCommand.Commit(7, 1, null));
  }

  private void assertWebIsDismissed() throws IOException {
    assertThat(Outages.of(state(), 0).present())
        .extracting(it -> it.subject().service())
        .containsExactly("db");
    assertThat(state().rows(QueryTable.TABLE).toList()).isEmpty();
    assertThat(state().rows(Dismissal.TABLE).toList()).hasSize(1);

    var reloaded = new TestStore();
    reloaded.restore(driver.image());
    assertThat(reloaded.checksum()).isEqualTo(driver.checksum());
    assertThat(reloaded.store.bytes()).isEqualTo(driver.store.bytes());
  }

  @Test
  void version4KeepsItsForm() throws IOException {
    driver.apply(dismissWeb, new Command.RaiseVersion(4));
    restore(driver.image());
    assertThat(state().rows(QueryTable.TABLE).toList()).hasSize(1);
    assertThat(state().rows(Dismissal.TABLE).toList()).isEmpty();

    driver.apply(new Command.RaiseVersion(5));
    assertWebIsDismissed();
  }

  /// All operations on queries find them in these two ways.
  @Test
  void noClientCanSeeOrChangeANote() {
    driver.apply(dismissWeb);

    assertThat(QueryQueries.list(state(), WatchSet.NONE).value()).isEmpty();
    assertThat(QueryQueries.get(state(), WatchSet.NONE, QueryId.reserved(1)).value()).isEmpty();
  }

  @Test
  void theRaiseConvertsDismissalsOnceAndDropsOtherNotes() throws IOException {
    driver.apply(
        dismissWeb,
        note(2, "copy", "99", "1", "0", "n", "db", "db", "", ""),
        note(3, "dismissal", "edited"));
    long before = driver.index();

    driver.apply(new Command.RaiseVersion(5), new Command.RaiseVersion(5));

    assertWebIsDismissed();
    assertThat(driver.index()).isEqualTo(before + 1);
  }

  @Test
  void theDismissalOfAKeyKeepsItsSubject() {
    driver.apply(note(1, "dismissal", "7", "8", "9", "", "", "", "612fff", "why"));

    driver.apply(new Command.RaiseVersion(5));

    Activity removal = state().rows(Dismissal.TABLE).toList().getFirst().removal();
    assertThat(List.of(removal.id(), removal.index(), removal.timeMillis()))
        .containsExactly(7L, 8L, 9L);
    assertThat(removal.transition().reason()).isEqualTo("why");
    assertThat(removal.transition().subject().key())
        .isEqualTo(Bytes.owning(new byte[] {'a', '/', -1}));
  }

  @Test
  void aRestoreConvertsTheDismissalsOfAnOlderSnapshot() throws IOException {
    driver.apply(dismissWeb);
    byte[] older = driver.image();
    driver.apply(new Command.RaiseVersion(5));

    restore(older);

    assertWebIsDismissed();
  }

  @Test
  void aDismissalThatTheRaiseOvertakesIsConverted() throws IOException {
    driver.apply(new Command.RaiseVersion(5), dismissWeb);

    assertWebIsDismissed();
  }
}
