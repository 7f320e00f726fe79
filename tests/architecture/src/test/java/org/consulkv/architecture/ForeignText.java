package org.consulkv.architecture;

import static com.google.errorprone.BugPattern.SeverityLevel.WARNING;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.matchers.Description;
import com.sun.source.tree.LiteralTree;
import java.util.regex.Pattern;

/// An Error Prone check for the string literals of main code.
@BugPattern(
    summary = "Messages show no internals of Go or Consul, and do not link to Consul's site",
    severity = WARNING,
    linkType = BugPattern.LinkType.NONE,
    suppressionAnnotations = {})
public final class ForeignText extends BugChecker implements BugChecker.LiteralTreeMatcher {
  private static final Pattern FOREIGN =
      Pattern.compile(
          "(strconv\\.|structs\\.|&[a-z]+\\.[A-Z]|Go (struct|value)|interface \\{}|\\[]string"
              + "|unconvertible|consul\\.io)");

  /// Recorded scenarios compare the whole text of its error, which ends with a link.
  private static final String RECORDED = "/RequestBudget.java";

  @Override
  public Description matchLiteral(LiteralTree literal, VisitorState state) {
    return literal.getValue() instanceof String text
            && StaticAnalysis.isMainCode(state)
            && FOREIGN.matcher(text).find()
            && !state.getPath().getCompilationUnit().getSourceFile().getName().endsWith(RECORDED)
        ? describeMatch(literal)
        : Description.NO_MATCH;
  }
}
