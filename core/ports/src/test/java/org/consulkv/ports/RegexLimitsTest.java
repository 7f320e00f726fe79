package org.consulkv.ports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegexLimitsTest {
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
    assertThat(RegexLimits.check(regex)).isBetween(0, RegexLimits.MAX_COST);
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
    assertThatThrownBy(() -> RegexLimits.check(regex))
        .hasMessageStartingWith("error parsing regexp: invalid repeat count: `{");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "(?:", "(a|", "((a)*"})
  void refusesDeepNesting(String open) {
    assertThatThrownBy(() -> RegexLimits.check(open.repeat(600)))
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
    assertThatThrownBy(() -> RegexLimits.check(regex.repeat(600)))
        .hasMessage("error parsing regexp: expression too large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "{1", "{1,", "[", "\\", "(?", "(?i", "\\x{", "a{99", "[a-", "\\Q{"})
  void takesLinearTimeForAnythingUnfinished(String part) {
    try {
      assertThat(RegexLimits.check(part.repeat(300_000))).isPositive();
    } catch (RegexLimits.Exceeded refused) {
      assertThat(refused).hasMessageStartingWith("error parsing regexp: ");
    }
  }
}
