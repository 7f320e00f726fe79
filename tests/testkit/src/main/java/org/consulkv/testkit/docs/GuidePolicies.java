package org.consulkv.testkit.docs;

import java.io.IOException;
import java.util.List;
import java.util.regex.Pattern;

/// The ACL rules that the guides list in tables, with a use in the first column and its rules in
/// the second.
public final class GuidePolicies {
  private static final Pattern RULE = Pattern.compile("`([^`]*policy = [^`]*)`");

  /// Returns the rules of the row whose first column contains the text; empty if it says `none`.
  ///
  /// @param guide a file in docs/guides
  public static List<String> rules(String guide, String use) throws IOException {
    for (String line : IntegrationsGuide.read("docs/guides/" + guide).lines().toList()) {
      String[] cells = line.split("\\|", -1);
      if (cells.length == 4 && cells[1].contains(use)) {
        List<String> rules = RULE.matcher(cells[2]).results().map(it -> it.group(1)).toList();
        if (!rules.isEmpty() || cells[2].strip().equals("none")) {
          return rules;
        }
      }
    }
    throw new AssertionError(guide + " has no rules for " + use);
  }

  private GuidePolicies() {}
}
