package org.consulkv.architecture;

import static com.google.errorprone.BugPattern.SeverityLevel.WARNING;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.matchers.Description;
import com.google.errorprone.matchers.Matcher;
import com.google.errorprone.matchers.Matchers;
import com.google.errorprone.util.ASTHelpers;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.ElementKind;
import org.jspecify.annotations.Nullable;

/// An Error Prone check that keeps front ends from searching or comparing the message of an
/// exception. A message can contain any name that a caller chooses.
@BugPattern(
    summary = "Decide by the kind or the type of an error, and not by its text",
    severity = WARNING,
    linkType = BugPattern.LinkType.NONE,
    suppressionAnnotations = {})
public final class DecisionByErrorText extends BugChecker
    implements BugChecker.MethodInvocationTreeMatcher {
  /// The command line is a client, which gets only text from an agent.
  private static final Pattern EXEMPT =
      Pattern.compile("/(core|agent|app|sdk|cli|tests)/([a-z]+/)?src/main/");

  private static final Set<String> TESTS =
      Set.of(
          "contains",
          "startsWith",
          "endsWith",
          "equals",
          "equalsIgnoreCase",
          "contentEquals",
          "indexOf",
          "matches",
          "matcher");
  private static final Matcher<ExpressionTree> MESSAGE =
      Matchers.instanceMethod().onDescendantOf("java.lang.Throwable").named("getMessage");

  @Override
  public Description matchMethodInvocation(MethodInvocationTree call, VisitorState state) {
    return TESTS.contains(ASTHelpers.getSymbol(call).getSimpleName().toString())
            && StaticAnalysis.isMainCode(state)
            && !EXEMPT
                .matcher(state.getPath().getCompilationUnit().getSourceFile().getName())
                .find()
            && usesMessage(call, state)
        ? describeMatch(call)
        : Description.NO_MATCH;
  }

  /// Follows local variables to their initial values.
  private static boolean usesMessage(Tree expression, VisitorState state) {
    var scanner =
        new TreeScanner<@Nullable Void, @Nullable Void>() {
          boolean found;

          @Override
          public @Nullable Void visitMethodInvocation(
              MethodInvocationTree tree, @Nullable Void unused) {
            found |= MESSAGE.matches(tree, state);
            return super.visitMethodInvocation(tree, null);
          }

          @Override
          public @Nullable Void visitIdentifier(IdentifierTree tree, @Nullable Void unused) {
            var symbol = ASTHelpers.getSymbol(tree);
            if (symbol != null
                && symbol.getKind() == ElementKind.LOCAL_VARIABLE
                && symbol.type.tsym.getQualifiedName().contentEquals("java.lang.String")) {
              new TreeScanner<@Nullable Void, @Nullable Void>() {
                @Override
                public @Nullable Void visitVariable(VariableTree variable, @Nullable Void none) {
                  if (symbol.equals(ASTHelpers.getSymbol(variable))
                      && variable.getInitializer() != null) {
                    found |= usesMessage(variable.getInitializer(), state);
                  }
                  return super.visitVariable(variable, null);
                }
              }.scan(state.getPath().getCompilationUnit(), null);
            }
            return null;
          }
        };
    scanner.scan(expression, null);
    return scanner.found;
  }
}
