package org.consulkv.base.text;

import java.util.List;

/// Several errors in one text, in the form that Consul's clients know.
public final class ErrorList {
  private ErrorList() {}

  /// @param count the number of all errors, of which only some may be listed
  /// @param listed not empty
  public static String text(int count, List<String> listed) {
    String total = count == 1 ? "1 error" : count + " errors";
    return total + " occurred:\n\t* " + String.join("\n\t* ", listed) + "\n\n";
  }
}
