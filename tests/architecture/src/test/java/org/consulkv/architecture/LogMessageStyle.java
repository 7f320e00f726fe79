package org.consulkv.architecture;

import static com.google.errorprone.BugPattern.SeverityLevel.WARNING;

import com.google.errorprone.BugPattern;
import com.google.errorprone.VisitorState;
import com.google.errorprone.bugpatterns.BugChecker;
import com.google.errorprone.matchers.Description;
import com.google.errorprone.util.ASTHelpers;
import com.sun.source.tree.BinaryTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.TreeScanner;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import javax.lang.model.element.TypeElement;
import org.jspecify.annotations.Nullable;

/// An Error Prone check for the log messages of main code, and for the keys of their details.
@BugPattern(
    summary = "Log messages are fixed phrases with details",
    severity = WARNING,
    linkType = BugPattern.LinkType.NONE,
    suppressionAnnotations = {})
public final class LogMessageStyle extends BugChecker
    implements BugChecker.MethodInvocationTreeMatcher {
  /// A flag that reports [#CONSUL_LINES] too, which shows that they are still logged.
  static final String NO_EXCEPTIONS = "LogMessageStyle:NoExceptions";

  /// Lines of Consul that scripts, alerts or recorded scenarios match, with their exact text.
  static final Set<String> CONSUL_LINES =
      Set.of(
          "Caught",
          "Check is now {}",
          "Check status updated",
          "Consul agent running!",
          "Error leaving cluster",
          "Error starting agent",
          "Exit code",
          "Failed to reload configs",
          "Graceful exit completed",
          "Gracefully shutting down agent...",
          "Join cluster completed. Synced with initial agents",
          "Join cluster failed, will retry",
          "Joining cluster...",
          "New leader elected",
          "Session TTL expired",
          "Started DNS server",
          "Started {} server",
          "Synced {}",
          "serf: EventMemberFailed: {} {}",
          "serf: EventMemberJoin: {} {}",
          "serf: EventMemberLeave: {} {}",
          "serf: EventMemberReap: {}",
          "serf: EventMemberUpdate: {}",
          "serf: Failed to re-join any previously known node");

  /// Starts with a small letter or a name, has no placeholder or `=`, and no final punctuation.
  private static final Pattern PHRASE =
      Pattern.compile(
          "((serf|memberlist): )?+([a-z]|[A-Z]{2}|Raft|AppendEntries)[^{}=]*[^{}=.!: ]");

  /// Keys for which `address`, `error`, `file` or `node` is the usual one.
  private static final Set<String> SYNONYMS =
      Set.of(
          "addr",
          "client",
          "from",
          "peer",
          "remote",
          "cause",
          "err",
          "exception",
          "reason",
          "path",
          "node_name");

  private static final Pattern KEY = Pattern.compile("[a-z]+(_[a-z]+)*");

  /// The methods of loggers, and our own that pass a message to one.
  private static final Pattern LOG_METHOD =
      Pattern.compile("trace|debug|info|warn|error|setMessage|log([A-Z]\\w*)?");

  @Override
  public Description matchMethodInvocation(MethodInvocationTree call, VisitorState state) {
    if (call.getArguments().isEmpty()) {
      return Description.NO_MATCH;
    }
    String method = ASTHelpers.getSymbol(call).getSimpleName().toString();
    boolean isKey = method.equals("addKeyValue");
    if ((isKey || LOG_METHOD.matcher(method).matches()) && isMainCodeThatLogs(state)) {
      for (String text : texts(call.getArguments().getFirst())) {
        if (isKey ? !isUsualKey(text) : !isPhrase(text, state)) {
          String expected = isKey ? "the usual key in snake case" : "a fixed phrase in lower case";
          state.reportMatch(
              buildDescription(call).setMessage("'" + text + "' is not " + expected).build());
        }
      }
    }
    return Description.NO_MATCH;
  }

  private static boolean isUsualKey(String text) {
    return KEY.matcher(text).matches() && !SYNONYMS.contains(text);
  }

  private static boolean isPhrase(String text, VisitorState state) {
    return PHRASE.matcher(text).matches()
        || (CONSUL_LINES.contains(text)
            && state.errorProneOptions().getFlags().get(NO_EXCEPTIONS).isEmpty());
  }

  private static boolean isMainCodeThatLogs(VisitorState state) {
    return StaticAnalysis.isMainCode(state)
        && state.getPath().getCompilationUnit().getImports().stream()
            .anyMatch(line ->
                ASTHelpers.getSymbol(line.getQualifiedIdentifier()) instanceof TypeElement type
                    && type.getQualifiedName().toString().startsWith("org.slf4j."));
  }

  /// The constant strings in an expression, with `{}` where a variable is concatenated to one.
  private static List<String> texts(Tree expression) {
    List<String> texts = new ArrayList<>();
    new TreeScanner<@Nullable Void, @Nullable Void>() {
      @Override
      public @Nullable Void scan(@Nullable Tree tree, @Nullable Void unused) {
        if (tree != null
            && (tree.getKind() == Tree.Kind.PLUS
                || ASTHelpers.constValue(tree) instanceof String)) {
          texts.add(template(tree));
          return null;
        }
        return super.scan(tree, null);
      }
    }.scan(expression, null);
    return texts;
  }

  private static String template(Tree tree) {
    if (ASTHelpers.constValue(tree) instanceof String constant) {
      return constant;
    }
    return tree instanceof BinaryTree sum
        ? template(sum.getLeftOperand()) + template(sum.getRightOperand())
        : "{}";
  }
}
