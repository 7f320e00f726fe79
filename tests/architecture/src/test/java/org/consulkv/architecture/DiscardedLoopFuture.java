package org.consulkv.architecture;

import static com.google.errorprone.BugPattern.SeverityLevel.WARNING;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.matchers.Description;
import com.google.errorprone.matchers.Matcher;
import com.google.errorprone.matchers.Matchers;
import com.google.errorprone.util.ASTHelpers;
import com.sun.source.tree.ExpressionStatementTree;
import com.sun.source.tree.ExpressionTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreeScanner;
import com.sun.tools.javac.code.Symbol;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// An Error Prone check for discarded futures whose callback leads back to the enclosing method,
/// through any methods of the same file. An exception would end such a loop without a log line.
@BugPattern(
    summary =
        "An exception would end this loop in silence; use PeriodicTask, WatchLoop or AsyncErrors",
    severity = WARNING,
    linkType = BugPattern.LinkType.NONE,
    suppressionAnnotations = {})
public final class DiscardedLoopFuture extends BugChecker
    implements BugChecker.MethodInvocationTreeMatcher {
  private static final Matcher<Tree> FUTURE =
      Matchers.anyOf(
          Matchers.isSubtypeOf(Future.class), Matchers.isSubtypeOf(CompletionStage.class));
  private static final Matcher<ExpressionTree> REPORTING =
      Matchers.staticMethod().onClass("org.consulkv.ports.AsyncErrors").named("reporting");

  /// Netty logs the exceptions of listeners.
  private static final Matcher<ExpressionTree> LISTENER =
      Matchers.instanceMethod()
          .onDescendantOf("io.netty.util.concurrent.Future")
          .named("addListener");

  @Override
  public Description matchMethodInvocation(MethodInvocationTree call, VisitorState state) {
    if (!isDiscarded(state.getPath().getParentPath().getLeaf())
        || !FUTURE.matches(call, state)
        || LISTENER.matches(call, state)
        || !isProduct(state)) {
      return Description.NO_MATCH;
    }
    Set<Tree> reached = methodsReachedByCallbacks(call, state);
    return StreamSupport.stream(state.getPath().spliterator(), false).anyMatch(reached::contains)
        ? describeMatch(call)
        : Description.NO_MATCH;
  }

  private static boolean isDiscarded(Tree parent) {
    return parent instanceof ExpressionStatementTree
        || (parent instanceof VariableTree variable
            && (variable.getName().isEmpty()
                || variable.getName().toString().startsWith("unused")));
  }

  private static boolean isProduct(VisitorState state) {
    return StaticAnalysis.isMainCode(state)
        && !state
            .getPath()
            .getCompilationUnit()
            .getSourceFile()
            .getName()
            .contains("/org/consulkv/benchmarks/");
  }

  private static Set<Tree> methodsReachedByCallbacks(
      MethodInvocationTree chain, VisitorState state) {
    Map<Symbol, MethodTree> declared = declaredMethods(state);
    Set<Tree> reached = new HashSet<>();
    var scanner =
        new TreeScanner<@Nullable Void, @Nullable Void>() {
          @Override
          public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
            if (tree instanceof ExpressionTree expression) {
              if (REPORTING.matches(expression, state)) {
                return null;
              }
              MethodTree method = declared.get(ASTHelpers.getSymbol(expression));
              if (method != null && reached.add(method)) {
                scan(method.getBody(), null);
              }
            }
            return super.scan(tree, null);
          }
        };
    for (Tree link = chain;
        link instanceof MethodInvocationTree call;
        link = ASTHelpers.getReceiver(call)) {
      scanner.scan(call.getArguments(), null);
    }
    return reached;
  }

  private static Map<Symbol, MethodTree> declaredMethods(VisitorState state) {
    Map<Symbol, MethodTree> declared = new HashMap<>();
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitMethod(MethodTree method, @Nullable Void unused) {
        declared.put(ASTHelpers.getSymbol(method), method);
        return super.visitMethod(method, null);
      }
    }.scan(state.getPath().getCompilationUnit(), null);
    return declared;
  }
}
