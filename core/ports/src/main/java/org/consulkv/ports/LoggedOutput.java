package org.consulkv.ports;

import java.util.regex.Pattern;
import org.consulkv.base.text.Excerpts;

/// Prepares the output of a check for the agent's log. Outputs quote the URL of their check, whose
/// user name, password and query may be secret.
public final class LoggedOutput {
  private static final int MAX_CHARS = 256;

  private static final Pattern USER = Pattern.compile("://[^\\s/?]{0,2048}@");
  private static final Pattern QUERY = Pattern.compile("\\?[^\\s\"]*[^\\s\":]");

  /// In an output that has lost its middle, the words at the cut may be parts of a URL.
  private static final Pattern CUT = Pattern.compile("(?<!\\S)\\S*+ \\.\\.\\. \\S*+");

  private LoggedOutput() {}

  /// Returns both ends of the output, without the credentials and queries of URLs.
  public static String of(String output) {
    String text = CUT.matcher(output.strip()).replaceAll("...");
    text = USER.matcher(text).replaceAll("://");
    return Excerpts.ends(QUERY.matcher(text).replaceAll("?..."), MAX_CHARS);
  }
}
