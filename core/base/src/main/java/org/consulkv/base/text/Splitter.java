package org.consulkv.base.text;

import java.util.Iterator;
import java.util.NoSuchElementException;

/// Splits text from the network one piece at a time. [String#split] holds all pieces at once, which
/// takes about 23 MB for 1 MB of one-letter pieces.
public final class Splitter {
  private Splitter() {}

  /// The pieces between the separators, including empty ones. There is always at least one.
  public static Iterable<String> split(String text, char separator) {
    return () ->
        new Iterator<>() {
          private int start;

          @Override
          public boolean hasNext() {
            return start <= text.length();
          }

          @Override
          public String next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            int found = text.indexOf(separator, start);
            int end = found < 0 ? text.length() : found;
            String piece = text.substring(start, end);
            start = end + 1;
            return piece;
          }
        };
  }
}
