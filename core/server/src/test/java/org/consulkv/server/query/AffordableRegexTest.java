package org.consulkv.server.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.time.Duration;
import org.consulkv.ports.RegexLimits;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An expression that [RegexLimits] accepts must not exhaust the library that compiles and matches
/// it.
class AffordableRegexTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @SeededTest(runs = 300)
  void compilesAndMatchesWhateverPassesTheLimits(Gen gen) {
    String regex = gen.oneOf("", "(?i)", "^") + expression(gen, 4);
    assertTimeoutPreemptively(TIMEOUT, () -> tryOut(regex), () -> "never ends: " + regex);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "(?:a?){1000}b",
        "(?i)[B-\\x{1C7F}]",
        "(?i)[\\x{1C89}-\\x{10FFFF}]",
        "(?i)\\pL[^\\pN]",
        "(?i)[\\x00-\\x{10FFFF}]",
        "(?i)ꙋ"
      })
  void compilesAndMatchesTheMostExpensive(String regex) {
    assertThat(RegexLimits.check(regex)).isPositive();
    assertTimeoutPreemptively(TIMEOUT, () -> tryOut(regex), () -> "never ends: " + regex);
  }

  private static void tryOut(String regex) {
    try {
      RegexLimits.check(regex);
      Pattern pattern = Pattern.compile(regex);
      assertThat(pattern.programSize()).isLessThanOrEqualTo(RegexLimits.MAX_COST + 10);
      boolean _ = pattern.matcher("aaaaaaaaab \u1C80\u1C88 \uA64B").find();
    } catch (RegexLimits.Exceeded | PatternSyntaxException refused) {
      assertThat(refused).hasMessageStartingWith("error parsing regexp: ");
    }
  }

  private static String expression(Gen gen, int depth) {
    StringBuilder text = new StringBuilder();
    for (int items = 1 + gen.below(4); items > 0; items--) {
      text.append(
          depth > 0 && gen.onceIn(2)
              ? gen.oneOf("(", "(?:", "(?i:") + expression(gen, depth - 1) + ")"
              : gen.oneOf("a", "b", "[a-c]", "\\pL", "[^\\d]", "\\x{1C80}", ".", "$", "|", ""));
      text.append(
          gen.oneOf("", "", "*", "+", "?", "{2}", "{1,30}", "{100}", "{0,1000}", "{3,}", "{"));
    }
    return text.toString();
  }
}
