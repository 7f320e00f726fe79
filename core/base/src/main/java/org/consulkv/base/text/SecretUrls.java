package org.consulkv.base.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Keeps the secrets in URLs out of messages. The user name, password and query of any URL may be
/// secret, and so is the path of a webhook.
public final class SecretUrls {
  private static final Pattern WELL_FORMED =
      Pattern.compile(
          "(?s)https?://([^/?#]*@)?(\\[[^\\]/]+]|[^/?#:@\\s]+)(:[0-9]{0,5})?([/?#].*)?");

  private static final Pattern USER = Pattern.compile("^([^/?#]*//)?[^/?#]*@");
  private static final Pattern USER_IN_TEXT = Pattern.compile("://[^\\s/?]{0,2048}@");
  private static final Pattern QUERY_IN_TEXT = Pattern.compile("\\?[^\\s\"]*[^\\s\":]");

  /// Shorter parts of a URL are ordinary words and numbers, such as `api` and `true`.
  public static final int MIN_SECRET_CHARS = 6;

  /// Shorter values of a query may be names, which a text can contain for other reasons.
  private static final int MIN_KEY_CHARS = 16;

  /// Bounds the work for an output, which is searched once for each parameter.
  private static final int MAX_QUERY_CHARS = 2048;

  private SecretUrls() {}

  /// Whether it has the scheme `http` or `https`, a host, and a numeric port if any.
  public static boolean isWellFormed(String url) {
    return WELL_FORMED.matcher(url).matches();
  }

  /// Returns a URL, which may be malformed, without its user name, password, query and fragment.
  public static String withoutCredentials(String url) {
    return USER.matcher(url).replaceFirst("$1").replaceFirst("(?s)([?#]).+", "$1...");
  }

  /// Removes the user name, password and query of each URL in a text.
  public static String withoutCredentialsIn(String text) {
    return QUERY_IN_TEXT.matcher(USER_IN_TEXT.matcher(text).replaceAll("://")).replaceAll("?...");
  }

  /// Removes the secrets of the URLs in a check's output, also where a response quotes the query of
  /// the first one. Returns the same object if there are none.
  public static String withoutSecretsIn(String output) {
    if ((output.indexOf('?') < 0 && output.indexOf('@') < 0) || !output.contains("://")) {
      return output;
    }
    Matcher query = QUERY_IN_TEXT.matcher(output);
    String shown = withoutCredentialsIn(output);
    if (query.find() && query.end() - query.start() <= MAX_QUERY_CHARS) {
      shown = withoutParametersOf(query.group(), shown);
    }
    return shown.equals(output) ? output : shown;
  }

  /// Removes the longer values of a URL's query where a text, such as an error page, quotes them as
  /// `name=value`, and those as long as an API key wherever they are.
  public static String withoutParametersOf(String url, String text) {
    int query = url.indexOf('?');
    String result = text;
    for (String parameter : Splitter.split(query < 0 ? "" : url.substring(query + 1), '&')) {
      int value = parameter.indexOf('=') + 1;
      if (parameter.length() - value >= MIN_KEY_CHARS) {
        result = result.replace(parameter.substring(value), "...");
      } else if (value > 1 && parameter.length() - value >= MIN_SECRET_CHARS) {
        result = result.replace(parameter, parameter.substring(0, value) + "...");
      }
    }
    return result;
  }

  /// Leaves only the scheme, the host and the port of each URL in a text.
  public static String redact(String text) {
    return text.replaceAll("://[^\\s\"]*@", "://")
        .replaceAll("(://[^\\s\"/?]*)[/?][^\\s\"]+", "$1/...");
  }
}
