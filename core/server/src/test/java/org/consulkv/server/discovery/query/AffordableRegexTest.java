package org.consulkv.server.discovery.query;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.limits.regex.Regex;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// An expression that [Regex] accepts must not exhaust the library that compiles and matches it.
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
    assertThat(Regex.parse(regex).cost()).isPositive();
    assertTimeoutPreemptively(TIMEOUT, () -> tryOut(regex), () -> "never ends: " + regex);
  }

  @SeededTest(runs = 20)
  void readsAnExpressionAsTheLibraryDoes(Gen gen) {
    List<String> tokens =
        List.of(
            ("a b A - ] [ [^ [ ] ( ) ( ) (?: (?i) (?i: (?-i) (?s) (?m) | * + ? {2} {1,} {0,2} {01}"
                 + " , } . ^ $ \\b \\d \\W \\pL \\P{^Lu} [:alpha:] [:^digit:] \\x41 \\x{62} \\101"
                 + " \\1 \\n"
                 + " \\Q \\E \\] \\- \\ 1 é")
                .split(" ", -1));
    for (int i = 0; i < 1000; i++) {
      String regex =
          Stream.generate(() -> gen.oneOf(tokens)).limit(1 + gen.below(7)).collect(joining());
      try {
        Regex ours = Regex.parse(regex);
        Pattern theirs = Pattern.compile(regex);
        for (String text : List.of("", "aab", "AB-1", "]a\nb[", "é1,}")) {
          Matcher match = theirs.matcher(text);
          assertThat(ours.groups(text).stream().findFirst())
              .as("%s in %s", regex, text)
              .isEqualTo(match.find() ? Optional.of(match.group()) : Optional.empty());
        }
      } catch (Regex.Invalid refused) {
        // The library repeats a repetition if only flags are between them.
        if (!String.valueOf(refused.getMessage()).contains("nested repetition")) {
          assertThatThrownBy(() -> Pattern.compile(regex), "%s", regex)
              .isInstanceOf(PatternSyntaxException.class);
        }
      }
    }
  }

  private static void tryOut(String regex) {
    try {
      Pattern pattern = Pattern.compile(Regex.parse(regex).toString());
      assertThat(pattern.programSize()).isLessThanOrEqualTo(Regex.MAX_COST + 10);
      boolean _ = pattern.matcher("aaaaaaaaab \u1C80\u1C88 \uA64B").find();
    } catch (Regex.Invalid refused) {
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
