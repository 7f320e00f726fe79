package org.consulkv.server.format.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.type;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.consulkv.limits.regex.Regex;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.blocking.QueryEvaluator;
import org.consulkv.server.engine.blocking.QueryLength;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.radix.RowMeter;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FilterLimitsTest {
  private static final Selectors<String> TEXT =
      Selectors.<String>builder().text("Node", text -> text).build();

  @ParameterizedTest
  @ValueSource(strings = {"and", "or"})
  void evaluatesThousandsOfComparisonsWithoutRecursion(String word) {
    String chain = ("Node == a " + word + " ").repeat(9_000) + "Node == a";

    assertThat(parse(chain).of(List.of("a", "b"))).containsExactly("a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Node == a or ", "Node == a and ", "not (Node != a) and "})
  void refusesMoreComparisonsThanItsLimit(String term) {
    refusesAsTooLarge(term.repeat(10_001) + "Node == a");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "not ", "not (", "(Node == a and ("})
  void refusesDeepNesting(String level) {
    refusesAsTooLarge(level.repeat(5_000) + "Node == a" + ")".repeat(5_000));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"((a{1000}){1000}){1000}", "(?i)[B-\uFFFF]", "(((((a{9}){9}){9}){9}){9})"})
  void refusesRegularExpressionsAboveTheirLimits(String regex) {
    assertThatThrownBy(() -> parse("Node matches `" + regex + "`"))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("Failed to compile regular expression");
    assertThatThrownBy(() -> parse("Node not matches `" + regex + "`"))
        .isInstanceOf(ApiException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"(.?)", "(a*)", "a?", "()", "(a|)", "^", "\\b", "\\A", "((a?))", "(?:a?)", "(?:)"})
  void matchesTheLongestAcceptedExpressionWithoutOverflowingTheStack(String part) {
    int count = Regex.MAX_COST / Regex.parse(part).cost() - 1;
    assertThat(parse("Node matches `" + part.repeat(count) + "x`").of(List.of("web"))).isEmpty();
  }

  @Test
  void refusesRegularExpressionsThatAreTooLargeTogether() {
    refusesAsTooLarge("Node matches `a{1,900}` or ".repeat(100) + "Node == a");
  }

  @Test
  void refusesLongTexts() {
    refusesAsTooLarge("Node == " + "a".repeat(300_000));
  }

  @Test
  void stopsWhenTestingTakesTooLong() {
    AtomicLong nanos = new AtomicLong();
    List<String> values = Collections.nCopies(1000, "a");

    assertThatThrownBy(() ->
            parse("Node == a").of(values, () -> nanos.addAndGet(Duration.ofMillis(2).toNanos())))
        .asInstanceOf(type(ApiException.class))
        .extracting(ApiException::kind)
        .isEqualTo(ErrorKind.BAD_REQUEST);
  }

  @Test
  void movesASlowQueryOffItsEventLoop() {
    AtomicLong nanos = new AtomicLong();
    LongSupplier slow = () -> nanos.addAndGet(Duration.ofMillis(1).toNanos());
    BlockingQuery<List<String>> query =
        (_, _) -> new Indexed<>(1, parse("Node == a").of(Collections.nCopies(100, "a"), slow));
    Snapshot state = new Store().snapshot();
    assertThatThrownBy(
            () -> QueryEvaluator.evaluate(query, state, WatchSet.NONE, QueryLength.SHORT))
        .isInstanceOf(RowMeter.Exceeded.class);
    assertThat(QueryEvaluator.evaluate(query, state, WatchSet.NONE, QueryLength.LONG).value())
        .hasSize(100);
  }

  @Test
  void toleratesAPauseOfTheProcess() {
    AtomicLong calls = new AtomicLong();
    List<String> values = List.of("a", "a", "b");
    LongSupplier paused = () -> calls.incrementAndGet() < 2 ? 0 : Duration.ofMinutes(1).toNanos();
    assertThat(parse("Node == a").of(values, paused)).hasSize(2);
  }

  @Test
  void stopsWithinOneValueThatTakesTooLong() {
    AtomicLong nanos = new AtomicLong();
    LongSupplier slow = () -> nanos.addAndGet(Duration.ofMillis(2).toNanos());
    Filter<String> manyComparisons = parse("Node == b or ".repeat(1000) + "Node == b");
    assertThatThrownBy(() -> manyComparisons.of(List.of("a"), slow))
        .hasMessageContaining("takes longer");
    record Item(String node) {}
    record Items(List<Item> all) {}
    JsonMapping<Item> item = JsonMapping.of(Item.class).field("Node");
    Selectors<Items> lists = Selectors.of(JsonMapping.of(Items.class).field("All", item.list()));
    List<Items> longList = List.of(new Items(Collections.nCopies(1000, new Item("a"))));
    assertThatThrownBy(() -> Filter.parse("All.Node == b", lists).of(longList, slow))
        .hasMessageContaining("takes longer");
  }

  private static Filter<String> parse(String filter) {
    return Filter.parse(filter, TEXT);
  }

  private static void refusesAsTooLarge(String filter) {
    assertThatThrownBy(() -> parse(filter))
        .hasMessageStartingWith("The filter is too large: ")
        .asInstanceOf(type(ApiException.class))
        .extracting(ApiException::kind)
        .isEqualTo(ErrorKind.BAD_REQUEST);
  }
}
