package org.consulkv.ports;

import java.util.regex.Pattern;
import org.consulkv.base.text.Excerpts;
import org.consulkv.base.text.SecretUrls;

/// Prepares the output of a check for the agent's log. Outputs quote the URL of their check, whose
/// user name, password and query may be secret.
public final class LoggedOutput {
  private static final int MAX_CHARS = 256;

  /// In an output that has lost its middle, the words at the cut may be parts of a URL.
  private static final Pattern CUT = Pattern.compile("(?<!\\S)\\S*+ \\.\\.\\. \\S*+");

  private LoggedOutput() {}

  /// Returns both ends of the output, without the credentials and queries of URLs.
  public static String of(String output) {
    String text = CUT.matcher(output.strip()).replaceAll("...");
    return Excerpts.ends(SecretUrls.withoutCredentialsIn(text), MAX_CHARS);
  }
}
