package org.consulkv.state.cascade;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.consulkv.state.Outcome;
import org.consulkv.state.TestStore;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.CatalogQueries;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

/// Checks of the type `session`, whose status follows a session.
class SessionCheckTest {
  private final TestStore driver = new TestStore();

  private void follow(String check, String session) {
    var definition =
        new Check.Definition(
            "", "", false, null, "", "", "", 0, 0, 0, "", false, false, "", false, 0, List.of(), "",
            "", "", false, "", "", "", 0, session);
    driver.register(
        "n",
        new Check(
            "n",
            check,
            check,
            Check.CRITICAL,
            "",
            "",
            "",
            "",
            null,
            "session",
            "",
            "",
            0,
            definition,
            0,
            0));
  }

  private static String id(int number) {
    return new UUID(1, number).toString();
  }

  private Outcome create(int number, String name, String... checks) {
    return driver.apply(
        new SessionCommand.Create(
            new Session(
                TestStore.id(id(number)),
                name,
                "n",
                Duration.ZERO,
                Session.Behavior.RELEASE,
                "",
                List.of(),
                List.of(checks),
                List.of(),
                null,
                0,
                0),
            ""));
  }

  private List<String> statuses() {
    return CheckApply.checksOn(driver.store.snapshot(), "n").stream().map(Check::status).toList();
  }

  @Test
  void passesWhileItsSessionLives() {
    follow("a", "mine");
    follow("b", "other");
    create(1, "mine", "a");
    assertThat(statuses()).containsExactly(Check.PASSING, Check.CRITICAL);
    driver.apply(new SessionCommand.Destroy(TestStore.id(id(1))));
    assertThat(statuses()).containsExactly(Check.CRITICAL, Check.CRITICAL);
  }

  @Test
  void whileCriticalItPreventsOtherSessions() {
    follow("a", "mine");
    assertThat(create(1, "other", "a"))
        .isEqualTo(new Outcome.Failed("Check 'a' is in critical state"));
  }

  @Test
  @IntegrationTier
  void endsALongChainOfSessions() {
    int length = 10_000;
    for (int i = 0; i < length; i++) {
      follow("c" + i, "s" + i);
    }
    for (int i = 0; i < length; i++) {
      create(i, "s" + i, "c" + Math.max(0, i - 1));
    }
    assertThat(statuses()).containsOnly(Check.PASSING);
    driver.apply(new SessionCommand.Destroy(TestStore.id(id(0))));
    assertThat(statuses()).containsOnly(Check.CRITICAL);
    assertThat(driver.lives(id(length - 1))).isFalse();
  }

  @Test
  void removingTheNodeLeavesNothingInAnIndex() {
    follow("a", "one");
    follow("b", "two");
    create(1, "one");
    create(2, "two", "a");
    driver.apply(new CatalogCommand.Deregister("n", "", ""));
    assertThat(driver.lives(id(2))).isFalse();
    assertThat(
            CatalogQueries.checksInState(
                    driver.store.snapshot(), WatchSet.NONE, Optional.of(Check.CRITICAL))
                .value())
        .isEmpty();
  }
}
