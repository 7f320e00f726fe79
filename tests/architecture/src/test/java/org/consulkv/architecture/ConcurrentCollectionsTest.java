package org.consulkv.architecture;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ConcurrentCollectionsTest {
  private static final String TYPES =
      "(?:Concurrent\\w+|CopyOnWrite\\w+|\\w*BlockingQueue|\\w*BlockingDeque|\\w*ChannelGroup)";

  /// `name = new ConcurrentHashMap`, `name = ConcurrentHashMap.newKeySet`, `ConcurrentMap<K, V>
  /// name`.
  private static final Pattern DECLARED =
      Pattern.compile(
          "\\b(\\w++)\\s*=\\s*(?:new\\s+)?"
              + TYPES
              + "|\\b"
              + TYPES
              + "(?:<[^;={}()]*>)?\\s+(\\w+)\\s*[;,)=]");

  private static final Pattern REPORTED = Pattern.compile("\\s*return [\\w.() +]+;");

  /// The size of a concurrent collection is an estimate while other threads change it, so a
  /// decision that depends on it is occasionally wrong.
  @Test
  void theirSizeIsNotUsedForDecisions() throws IOException {
    List<String> found = new ArrayList<>();
    for (Path source : Repository.sources()) {
      if (source.toString().contains("/src/main/")) {
        String text = Files.readString(source, UTF_8);
        for (String name : concurrentCollections(text)) {
          Pattern size =
              Pattern.compile("\\b" + name + "\\s*\\.(?:isEmpty|size|mappingCount)\\(\\)");
          text.lines()
              .filter(line -> size.matcher(line).find() && !REPORTED.matcher(line).matches())
              .forEach(line -> found.add(Repository.ROOT.relativize(source) + ": " + line.strip()));
        }
      }
    }
    assertThat(found).isEmpty();
  }

  private static Set<String> concurrentCollections(String source) {
    Set<String> names = new TreeSet<>();
    if (Stream.of("Concurrent", "CopyOnWrite", "Blocking", "ChannelGroup")
        .noneMatch(source::contains)) {
      return names; // much faster than the pattern
    }
    for (MatchResult declared : DECLARED.matcher(source).results().toList()) {
      names.add(declared.group(1) != null ? declared.group(1) : declared.group(2));
    }
    return names;
  }
}
