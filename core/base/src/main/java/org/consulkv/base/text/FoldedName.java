package org.consulkv.base.text;

import java.util.Comparator;
import java.util.Optional;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// The identity of a name: of a service, node, check, prepared query or configuration entry. All
/// spellings of a name have the same identity, and lookups and ACL rules compare nothing else.
/// Records keep the spelling that the client used, as a `String`.
///
/// Folding maps each code point to one of the same length in UTF-16. So it preserves prefixes and
/// positions, and folding twice changes nothing.
public final class FoldedName implements Comparable<FoldedName> {
  /// Orders spellings by their identity, for sorted maps and sets that keep a spelling.
  public static final Comparator<String> ORDER = FoldedName::compare;

  /// A name is copied into index keys, and must fit into the path of the request that deletes it.
  private static final int MAX_LENGTH = 1024;

  private final String text;

  private FoldedName(String text) {
    this.text = text;
  }

  public static FoldedName of(String spelling) {
    return new FoldedName(fold(spelling));
  }

  /// Returns the folded form of a spelling; allocates nothing if it is folded already.
  public static String fold(String spelling) {
    char[] folded = null;
    for (int i = 0; i < spelling.length(); ) {
      int given = spelling.codePointAt(i);
      int point = fold(given);
      if (point != given) {
        folded = folded == null ? spelling.toCharArray() : folded;
        Character.toChars(point, folded, i);
      }
      i += Character.charCount(given);
    }
    return folded == null ? spelling : new String(folded);
  }

  /// Returns the folded form of one code point.
  public static int fold(int codePoint) {
    if (codePoint < 0x80) {
      return Ascii.lower((char) codePoint);
    }
    // Encoding in UTF-8 replaces an unpaired surrogate, so the stored name would be this one.
    return isSurrogate(codePoint) ? '?' : CaseFolding.fold(codePoint);
  }

  /// Whether two texts are spellings of one name.
  public static boolean same(String one, String other) {
    return one.length() == other.length() && (one.equals(other) || compare(one, other) == 0);
  }

  private static int compare(String one, String other) {
    int common = Math.min(one.length(), other.length());
    for (int i = 0; i < common; ) {
      int point = fold(one.codePointAt(i));
      int difference = point - fold(other.codePointAt(i));
      if (difference != 0) {
        return difference;
      }
      i += Character.charCount(point);
    }
    return one.length() - other.length();
  }

  /// Returns why a text cannot be stored as a name; empty if it can.
  ///
  /// @param field the name of the field, as the user wrote it
  public static Optional<String> problem(String field, String spelling) {
    if (spelling.length() > MAX_LENGTH) {
      return Optional.of("Invalid " + field + ": longer than " + MAX_LENGTH + " characters");
    }
    for (int i = 0; i < spelling.length(); ) {
      int point = spelling.codePointAt(i);
      if (Character.isISOControl(point) || isSurrogate(point)) {
        String what = isSurrogate(point) ? "unpaired surrogate" : "control character";
        String number = Ascii.upper(Integer.toHexString(0x10000 + point).substring(1));
        return Optional.of("Invalid " + field + ": contains the " + what + " U+" + number);
      }
      i += Character.charCount(point);
    }
    return Optional.empty();
  }

  private static boolean isSurrogate(int codePoint) {
    return codePoint >= Character.MIN_SURROGATE && codePoint <= Character.MAX_SURROGATE;
  }

  @Override
  public int compareTo(FoldedName other) {
    return compare(text, other.text);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FoldedName that && text.equals(that.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  /// The folded form.
  @Override
  public String toString() {
    return text;
  }
}
