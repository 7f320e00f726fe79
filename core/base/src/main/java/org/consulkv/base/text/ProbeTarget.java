package org.consulkv.base.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// The syntax of the target of a key's own check: a URL, or `HOST:PORT` with an optional path.
/// Servers apply commands by these rules, so a change needs a new version of the state.
public final class ProbeTarget {
  /// Stands for the key's value, in place of `HOST:PORT`.
  public static final String VALUE = "{value}";

  /// The length of the longest `HOST:PORT`.
  public static final int MAX_ADDRESS_LENGTH = 260;

  /// The error for a local target of a check that the servers run.
  public static final String NOT_FROM_SERVERS =
      "the servers do not probe loopback or link-local addresses, nor the metadata services of"
          + " clouds; use an address that all of them reach, or probe-from=agent";

  private static final Pattern AUTHORITY =
      Pattern.compile("^(?:[A-Za-z]+://(?:[^/?#]*@)?)?([^/?#]*)");
  private static final Pattern ADDRESS =
      Pattern.compile(
          "(?:\\w[\\w.-]*|\\[[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*]):([1-9][0-9]{0,4})");
  private static final Pattern LOCAL =
      Pattern.compile(
          "(?i)(|(.*\\.)?localhost\\.?|(\\[[0:]+ffff:)?(127|169\\.254|0)(\\.[0-9.]+)?]?"
              + "|\\[[0:]+1?]|\\[fe[89ab][0-9a-f]:.*])(:[0-9]*)?");

  private ProbeTarget() {}

  /// The host of a target, with its port if it has one.
  public static String address(String target) {
    Matcher matcher = AUTHORITY.matcher(target);
    return matcher.find() ? matcher.group(1) : "";
  }

  /// Whether the target has [#VALUE] as its whole address, and nowhere else.
  public static boolean followsValue(String target) {
    int first = target.indexOf(VALUE);
    return first >= 0 && first == target.lastIndexOf(VALUE) && address(target).equals(VALUE);
  }

  /// Whether the text is exactly `HOST:PORT`. Such a text needs no escaping in a URL or in JSON.
  public static boolean isAddress(String text) {
    Matcher matcher = ADDRESS.matcher(text);
    return text.length() <= MAX_ADDRESS_LENGTH
        && matcher.matches()
        && Integer.parseInt(matcher.group(1)) <= 65_535;
  }

  /// Whether the address is a usual spelling of a loopback, wildcard or link-local one. This only
  /// serves early errors: a probe checks the addresses to which a name resolves.
  public static boolean isLocal(String address) {
    return LOCAL.matcher(address).matches();
  }
}
