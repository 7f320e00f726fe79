package org.consulkv.limits.regex;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegexTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "^web[0-9]{1,3}$",
        "[a-z]{1000}",
        "a{1,1000}",
        "(a{10}){100}",
        "(?:(?:a{10}){10}){10}",
        "(a{1000}|b{1000})",
        "a{1000}b{1000}",
        "^geo-db-(.*?)-([^\\-]+?)$",
        "(?i)[^a-z]+\\.example\\.com",
        "(?i)[а-я]+",
        "[\\p{L}\\p{N}_-]{1,512}",
        "x{,5}",
        "{",
        "x{2",
        "[]a]",
        "\\Qa{1001}\\E",
      })
  void acceptsWhatGoAccepts(String regex) {
    assertThat(Regex.parse(regex).cost()).isBetween(0, Regex.MAX_COST);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a{1001}",
        "a{1001,}",
        "a{1,1001}",
        "a{99999999999999999999}",
        "(a{1000}){2}",
        "((a{1000}){1000}){1000}",
        "(a{11}b{2}){100}",
        "(?:(?:a{2,}){2,}){251}",
        "[{]{1001}",
        "(b(a{2})?){501}",
      })
  void refusesMoreThanAThousandRepetitions(String regex) {
    assertThatThrownBy(() -> Regex.parse(regex))
        .hasMessageStartingWith("error parsing regexp: invalid repeat count: `{");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "(?:", "(a|", "((a)*"})
  void refusesDeepNesting(String open) {
    assertThatThrownBy(() -> Regex.parse(open.repeat(600)))
        .hasMessage("error parsing regexp: expression nests too deeply");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?:a?a?a?a?a?){1000}",
        "(?:[a-z]|[0-9]|_|-|x?){1000}",
        "\\pL\\pL",
        "[\\pL][[:alpha:]]",
        "(abcdefghijklmnopqrstuvwxyz0123456789){1000}"
      })
  void refusesAnExpressionThatCompilesToALargeProgram(String regex) {
    assertThatThrownBy(() -> Regex.parse(regex.repeat(600)))
        .hasMessage("error parsing regexp: expression too large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "{1", "{1,", "[", "\\", "(?", "(?i", "\\x{", "a{99", "[a-", "\\Q{"})
  void takesLinearTimeForAnythingUnfinished(String part) {
    try {
      assertThat(Regex.parse(part.repeat(300_000)).cost()).isPositive();
    } catch (Regex.Invalid refused) {
      assertThat(refused).hasMessageStartingWith("error parsing regexp: ");
    }
  }

  @Test
  void refusesAlternativesWhoseCommonPrefixWouldOverflowTheStack() {
    String prefix = ("(?:" + ".".repeat(400) + ")").repeat(10);

    assertThatThrownBy(() -> Regex.parse(prefix + "a|" + prefix + "b"))
        .isInstanceOf(Regex.Invalid.class);
  }

  @Test
  void acceptsLongListsOfNames() {
    String names = "^(" + "web-1|".repeat(500) + "db)$";

    assertThat(Regex.parse(names + "|" + names).find("db")).isTrue();
  }

  @Test
  void refusesALongRepetitionInDeepGroups() {
    assertThatThrownBy(() -> Regex.parse("(".repeat(499) + "a{0,1000}" + "b|c)*".repeat(499)))
        .isInstanceOf(Regex.Invalid.class);
  }

  @Test
  void refusesClassesThatTakeLongToMerge() {
    var members = new StringBuilder();
    IntStream.range(0, 16_000).forEach(i -> members.appendCodePoint(0x20000 + 2 * i));

    assertThatThrownBy(() -> Regex.parse("[" + members + "]|[" + members + "a]"))
        .isInstanceOf(Regex.Invalid.class);
  }

  @Test
  void anOverflowOfTheStackFailsOnlyTheSearch() {
    var unchecked = new Regex("(?:^){1000}".repeat(200), 1);

    assertThatThrownBy(() -> unchecked.find("b")).isInstanceOf(Regex.Invalid.class);
  }

  /// Each hides its cost from a guard that reads it differently from the library.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "[[:alpha:][]((a{1000}){1000}){1000}",
        "(?i)[\\x42-\\x{10ffff}]",
        "(?i)[\\102-\\x{10ffff}]",
        "(?i)[\\t-\\x{ffff}]",
        "a{1000}(?i){1000}(?i){1000}",
        "(a{1000})(?s){1000}",
        "(a{1000})\\Q\\E{1000}",
        "(?i:(?-i)a)(?i)b|\\x{1C80}",
      })
  void refusesDisguisedCosts(String regex) {
    assertThatThrownBy(() -> Regex.parse(regex)).isInstanceOf(Regex.Invalid.class);
  }

  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void foldsEveryCharacterThatItAccepts() {
    IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
        .filter(c -> Character.toUpperCase(c) != c || Character.toLowerCase(c) != c)
        .filter(c -> c < 0x1C80 || c > 0x1C88)
        .mapToObj(Character::toString)
        .forEach(c -> assertThat(Regex.parse("(?i)" + c).find("-\u1C80" + c)).as(c).isTrue());
  }
}
