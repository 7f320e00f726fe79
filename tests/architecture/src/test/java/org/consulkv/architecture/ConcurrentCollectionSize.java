package org.consulkv.architecture;

import static com.google.errorprone.BugPattern.SeverityLevel.WARNING;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.matchers.Description;
import com.google.errorprone.util.ASTHelpers;
import com.sun.source.tree.AssignmentTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.ReturnTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreeScanner;
import com.sun.tools.javac.code.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// An Error Prone check that lets main code only return the size of a concurrent collection.
///
/// The size is an estimate while other threads change the collection, so a decision that depends on
/// it is occasionally wrong.
@BugPattern(
    summary = "The size of a concurrent collection is an estimate; do not decide by it",
    severity = WARNING,
    linkType = BugPattern.LinkType.NONE,
    suppressionAnnotations = {})
public final class ConcurrentCollectionSize extends BugChecker
    implements BugChecker.MethodInvocationTreeMatcher {
  private static final Set<String> METHODS = Set.of("isEmpty", "size", "mappingCount");
  private static final Set<Tree.Kind> PARTS_OF_A_SUM =
      Set.of(Tree.Kind.PLUS, Tree.Kind.PARENTHESIZED, Tree.Kind.TYPE_CAST);
  private static final Pattern CONCURRENT_TYPE =
      Pattern.compile("\\.(Concurrent|CopyOnWrite)|(BlockingQueue|BlockingDeque|ChannelGroup)$");

  @Override
  public Description matchMethodInvocation(MethodInvocationTree call, VisitorState state) {
    return call.getMethodSelect() instanceof MemberSelectTree method
            && METHODS.contains(method.getIdentifier().toString())
            && StaticAnalysis.isMainCode(state)
            && !isReturned(state.getPath())
            && (isConcurrent(method.getExpression())
                || isAssignedConcurrent(method.getExpression(), state))
        ? describeMatch(call)
        : Description.NO_MATCH;
  }

  private static boolean isReturned(TreePath expression) {
    TreePath parent = expression.getParentPath();
    return parent.getLeaf() instanceof ReturnTree
        || (PARTS_OF_A_SUM.contains(parent.getLeaf().getKind()) && isReturned(parent));
  }

  private static boolean isConcurrent(@Nullable Tree expression) {
    Type type = ASTHelpers.getType(expression);
    return type != null && CONCURRENT_TYPE.matcher(type.tsym.getQualifiedName().toString()).find();
  }

  /// Finds the variables that are declared as a plain `Map`, `Set` or `Queue`.
  private static boolean isAssignedConcurrent(Tree receiver, VisitorState state) {
    var variable = ASTHelpers.getSymbol(receiver);
    if (variable == null) {
      return false;
    }
    List<Tree> values = new ArrayList<>();
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void visitVariable(VariableTree tree, @Nullable Void unused) {
        if (variable.equals(ASTHelpers.getDeclaredSymbol(tree))) {
          values.add(tree.getInitializer());
        }
        return super.visitVariable(tree, null);
      }

      @Override
      public @Nullable Void visitAssignment(AssignmentTree tree, @Nullable Void unused) {
        if (variable.equals(ASTHelpers.getSymbol(tree.getVariable()))) {
          values.add(tree.getExpression());
        }
        return super.visitAssignment(tree, null);
      }
    }.scan(state.getPath().getCompilationUnit(), null);
    return values.stream().anyMatch(ConcurrentCollectionSize::isConcurrent);
  }
}
