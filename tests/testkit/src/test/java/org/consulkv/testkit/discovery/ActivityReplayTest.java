package org.consulkv.testkit.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consulkv.testkit.discovery.ActivityReplay.Check;
import org.consulkv.testkit.discovery.ActivityReplay.Listing;
import org.consulkv.testkit.discovery.ActivityReplay.Row;
import org.junit.jupiter.api.Test;

class ActivityReplayTest {
  /// Each has the index, the kind, and the two states.
  private static final List<String> LOG =
      List.of(
          "10 instance - registered",
          "20 check starting passing",
          "25 key starting passing",
          "30 check passing critical",
          "35 key passing critical",
          "40 check critical passing",
          "45 key critical passing",
          "50 maintenance off on",
          "60 maintenance on off",
          "70 check passing critical",
          "75 key passing critical");

  private static final List<Listing> SEEN =
      List.of(
          instance(10, false),
          instance(20, true),
          instance(30, false),
          instance(40, true),
          instance(50, false),
          instance(60, true),
          instance(70, false),
          key(25, true),
          key(35, false),
          key(45, true),
          key(75, false));

  private static final List<Check> CATALOG = List.of(new Check("n/a", "c", "critical"));

  private static Listing instance(long index, boolean isListed) {
    return new Listing(false, index, isListed ? Set.of("n/a") : Set.of());
  }

  private static Listing key(long index, boolean isListed) {
    return new Listing(true, index, isListed ? Set.of("a") : Set.of());
  }

  /// Numbers the rows, so that no gap in the IDs reveals a missing one.
  private static List<Row> rows(List<String> lines) {
    List<Row> rows = new ArrayList<>();
    for (String line : lines) {
      String[] words = line.replace("-", "").split(" ", -1);
      long index = Long.parseLong(words[0]);
      rows.add(
          new Row(rows.size() + 1L, index, words[1], "n", "web", "a", "c", words[2], words[3]));
    }
    return rows;
  }

  private static List<String> compareWithout(String... indexes) {
    List<String> log = new ArrayList<>(LOG);
    List.of(indexes).forEach(index -> log.removeIf(line -> line.startsWith(index)));
    return ActivityReplay.compare(rows(log), SEEN, CATALOG);
  }

  @Test
  void acceptsALogThatExplainsEveryListing() {
    assertThat(compareWithout()).isEmpty();
  }

  /// The last row of a key is the exception: the key may have been deleted.
  @Test
  void findsEachMissingRow() {
    for (String line : LOG.subList(0, LOG.size() - 1)) {
      assertThat(compareWithout(line)).as("without " + line).isNotEmpty();
    }
  }

  @Test
  void findsAMissingFailureAndRecoveryThatLeaveTheChainIntact() {
    assertThat(compareWithout("30", "40"))
        .singleElement()
        .asString()
        .contains("omitted at index 30");
    assertThat(compareWithout("35", "45"))
        .singleElement()
        .asString()
        .contains("omitted at index 35");
    assertThat(compareWithout("50", "60"))
        .singleElement()
        .asString()
        .contains("omitted at index 50");
  }

  @Test
  void findsARowThatIsLate() {
    List<String> log = LOG.stream().map(line -> line.replace("40 ", "41 ")).toList();

    assertThat(ActivityReplay.compare(rows(log), SEEN, CATALOG))
        .singleElement()
        .asString()
        .contains("listed at index 40");
  }

  @Test
  void findsARepeatedRowThatNoObserverCouldSee() {
    List<String> log = new ArrayList<>(LOG);
    log.add("80 check passing critical");

    assertThat(ActivityReplay.compare(rows(log), SEEN, CATALOG))
        .singleElement()
        .asString()
        .contains("does not continue from \"critical\"");
  }

  @Test
  void findsALastRowThatDiffersFromTheCatalog() {
    assertThat(ActivityReplay.compare(rows(LOG), SEEN, List.of(new Check("n/a", "c", "warning"))))
        .containsExactly("check c of n/a is warning, but its last row says critical");
  }
}
