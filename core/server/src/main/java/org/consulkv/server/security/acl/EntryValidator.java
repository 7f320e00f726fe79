package org.consulkv.server.security.acl;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.util.List;
import java.util.regex.Pattern;
import org.consulkv.net.Ascii;

/// Checks policies and roles, as far as they do not depend on other entries. Errors have Consul's
/// texts.
public final class EntryValidator {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-]+");
  public static final int LONGEST_NAME = 128;
  private static final int LONGEST_ROLE_NAME = 256;
  private static final String ALLOWED =
      ": invalid Name. Only alphanumeric characters, '-' and '_' are allowed";

  private EntryValidator() {}

  /// The name may have one inner slash.
  static void policyName(String name, boolean builtIn) {
    name("Invalid Policy", name.replaceFirst("(?<=.)/(?=.)", "-"), LONGEST_NAME);
    if (!builtIn && Ascii.lower(name).startsWith("builtin/")) {
      throw refused("Invalid Policy: invalid Name. The prefix 'builtin/' is reserved");
    }
  }

  static void roleName(String name) {
    name("Invalid Role", name, LONGEST_ROLE_NAME);
  }

  static void datacenters(List<String> datacenters) {
    for (String datacenter : datacenters) {
      if (!NAME.matcher(datacenter).matches()) {
        throw refused("Invalid Policy: invalid datacenter name \"" + datacenter + '"');
      }
    }
  }

  /// Refuses a name that is empty, too long, or has other characters than letters, digits, `-` and
  /// `_`.
  ///
  /// @param prefix the beginning of the error
  public static void name(String prefix, String name, int longest) {
    if (name.isEmpty()) {
      throw refused(prefix + ": no Name is set");
    }
    if (name.length() > longest || !NAME.matcher(name).matches()) {
      throw refused(prefix + ALLOWED);
    }
  }
}
