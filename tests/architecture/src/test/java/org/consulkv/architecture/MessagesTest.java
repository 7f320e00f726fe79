package org.consulkv.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class MessagesTest {
  /// Names from Go's libraries or from Consul's source, and links to its site, after a quote.
  private static final Pattern FOREIGN =
      Pattern.compile(
          "\".*(strconv\\.|structs\\.|&[a-z]+\\.[A-Z]|Go (struct|value)|interface \\{}|\\[]string"
              + "|unconvertible|consul\\.io)");

  /// Recorded scenarios compare the whole text of its error, which ends with a link.
  private static final String RECORDED = "RequestBudget.java";

  /// Lines of Consul that scripts, alerts or recorded scenarios match, with their exact text.
  private static final Set<String> CONSUL_LINES =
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

  private static final String LITERAL = "\"(?:\\\\.|[^\"\\\\])*+\"";

  /// A call of a logger or of a method named `log…`, with its first argument as group 1.
  private static final Pattern LOG_CALL =
      Pattern.compile(
          "(?:\\.(?:trace|debug|info|warn|error|setMessage)|\\blog(?:[A-Z]\\w*)?)\\("
              + "((?:"
              + LITERAL
              + "|[^\"(),;]|\\((?:[^()]|\\([^()]*\\))*+\\))*+)");

  @Test
  void logMessagesAreFixedPhrasesInLowerCase() throws IOException {
    List<String> phrases = new ArrayList<>();
    for (String source : sourcesThatLog()) {
      phrases.addAll(phrases(source));
    }
    assertThat(phrases).containsAll(CONSUL_LINES);
    assertThat(phrases)
        .filteredOn(phrase -> !CONSUL_LINES.contains(phrase) && !PHRASE.matcher(phrase).matches())
        .isEmpty();
  }

  @Test
  void findsVariableTextInLogMessages() {
    assertThat(
            phrases(
                """
                LOG.warn("a " + "b", e); LOG.info("c " + name(d)); x.log(e() ? "f" : "g");
                """))
        .containsExactly("a b", "c {}", "f", "g");
  }

  @Test
  void detailsOfLogMessagesHaveTheUsualKeysInSnakeCase() throws IOException {
    assertThat(
            Pattern.compile("addKeyValue\\(\\s*\"([^\"]*)\"")
                .matcher(String.join("", sourcesThatLog()))
                .results()
                .map(call -> call.group(1)))
        .contains("error")
        .filteredOn(key -> !key.matches("[a-z]+(_[a-z]+)*") || SYNONYMS.contains(key))
        .isEmpty();
  }

  @Test
  void noDocCommentStartsWithWhatOrWho() throws IOException {
    Pattern question = Pattern.compile("\\s*(///|/\\*\\*) (What|Who)(ever|m|se)?\\b.*");
    List<String> found = new ArrayList<>();
    for (Path file : Repository.sources()) {
      String previous = "";
      for (String line : Files.readAllLines(file)) {
        if (!previous.strip().startsWith("///") && question.matcher(line).matches()) {
          found.add(file.getFileName() + ": " + line.strip());
        }
        previous = line;
      }
    }
    assertThat(found).isEmpty();
  }

  private static List<String> sourcesThatLog() throws IOException {
    List<String> sources = new ArrayList<>();
    for (Path file : Repository.sources()) {
      if (file.toString().contains("/src/main/")) {
        sources.add(Files.readString(file));
      }
    }
    sources.removeIf(source -> !source.contains("import org.slf4j."));
    return sources;
  }

  /// The literal messages in a source, with `{}` where an expression is concatenated to one.
  private static List<String> phrases(String source) {
    Pattern operand = Pattern.compile("(\\+\\s*)?(" + LITERAL + ")(\\s*\\+)?");
    return LOG_CALL
        .matcher(source)
        .results()
        .map(call -> call.group(1).replaceAll("\"\\s*\\+\\s*\"", ""))
        .flatMap(argument -> operand.matcher(argument).results())
        .map(text ->
            (text.group(1) == null ? "" : "{}")
                + text.group(2).substring(1, text.group(2).length() - 1)
                + (text.group(3) == null ? "" : "{}"))
        .toList();
  }

  @Test
  void noMessageShowsInternalsOfGoOrLinksToConsul() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path file : Repository.sources()) {
      if (file.toString().contains("/src/main/") && !file.endsWith(RECORDED)) {
        Files.readAllLines(file).stream()
            .filter(line -> !line.strip().startsWith("//") && FOREIGN.matcher(line).find())
            .forEach(line -> found.add(file.getFileName() + ": " + line.strip()));
      }
    }
    assertThat(found).isEmpty();
  }
}
