package org.consulkv.base.text;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.zip.CRC32;
import org.consulkv.net.Ascii;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FoldedNameTest {
  @ParameterizedTest
  @CsvSource({
    "DB, db",
    "\u212Aube, kube",
    "İd, id",
    "ıd, id",
    "ſql, sql",
    "ΟΔΟΣ, οδοσ",
    "οδος, οδοσ",
    "GRÖẞE, größe",
    "\uD801\uDC00, \uD801\uDC28"
  })
  void givesAllSpellingsOneIdentity(String spelling, String folded) {
    assertThat(FoldedName.of(spelling)).hasToString(folded).isEqualTo(FoldedName.of(folded));
    assertThat(FoldedName.same(spelling, folded)).isTrue();
    assertThat(FoldedName.ORDER.compare(spelling, folded)).isZero();
  }

  @Test
  void keepsOtherNamesApartAndInOrder() {
    List<String> names = List.of("", "a", "AB", "b", "db", "db\0x", "Ss", "ß", "é", "😀");
    assertThat(names.reversed().stream().sorted(FoldedName.ORDER)).isEqualTo(names);
    assertThat(names.stream().map(FoldedName::of)).doesNotHaveDuplicates().isSorted();
    assertThat(FoldedName.same("db", "dc")).isFalse();
  }

  /// If this fails, stored index keys would change: do not update the number.
  @Test
  void hasAFixedTable() {
    CRC32 sum = new CRC32();
    IntStream.rangeClosed(0, Character.MAX_CODE_POINT)
        .forEach(point -> sum.update(fold(point).getBytes(UTF_8)));
    assertThat(sum.getValue()).isEqualTo(268_028_376L);
  }

  @Test
  void isIdempotentAndKeepsLengths() {
    assertForAll(point ->
        FoldedName.fold(fold(point)).equals(fold(point))
            && fold(point).length() == Character.charCount(point));
  }

  @Test
  void foldsANameLikeItsStoredForm() {
    assertForAll(point ->
        FoldedName.same(
            Character.toString(point),
            new String(Character.toString(point).getBytes(UTF_8), UTF_8)));
  }

  @Test
  void refusesControlCharactersAndUnpairedSurrogates() {
    assertThat(FoldedName.problem("Node", "größe 😀")).isEmpty();
    assertThat(FoldedName.problem("Node", "db\0x"))
        .contains("Invalid Node: contains the control character U+0000");
    assertThat(FoldedName.problem("Node", "db\u0085")).isPresent();
    assertThat(FoldedName.problem("ID", "db\uD800"))
        .contains("Invalid ID: contains the unpaired surrogate U+D800");
  }

  @Test
  void protocolWordsHaveCaseOnlyInAscii() {
    assertThat(Ascii.lower("@AZ[\u212A")).isEqualTo("@az[\u212A");
    assertThat(Ascii.upper("`az{ſ")).isEqualTo("`AZ{ſ");
    assertThat(Ascii.same("Key", "kEY")).isTrue();
    assertThat(Ascii.same("Key", "\u212Aey")).isFalse();
    assertThat(Ascii.same("Keys", "key")).isFalse();
    assertThat(Ascii.startsWith("bearer x", "Bearer ")).isTrue();
    assertThat(Ascii.startsWith("bear", "Bearer ")).isFalse();
  }

  private static String fold(int point) {
    return FoldedName.fold(Character.toString(point));
  }

  private static void assertForAll(IntPredicate holds) {
    assertThat(IntStream.rangeClosed(0, Character.MAX_CODE_POINT).filter(holds.negate())).isEmpty();
  }

  @Test
  void limitsTheLengthOfNames() {
    assertThat(FoldedName.problem("Node", "a".repeat(1024))).isEmpty();
    assertThat(FoldedName.problem("Node", "a".repeat(1025)))
        .contains("Invalid Node: longer than 1024 characters");
  }
}
