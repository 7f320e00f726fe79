package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.PropertyResourceBundle;
import java.util.function.Consumer;
import org.consulkv.base.text.Quoting;

/// Passes the bytes of one property at a time to [PropertyResourceBundle], the JDK's reader for
/// UTF-8 and ISO 8859-1. It reports neither lines nor duplicates, and does not know that Spring
/// separates documents with `#---`. The lines here have one character for each byte.
///
/// Threading: confined to one thread.
final class PropertiesParser {
  private final Consumer<String> warnings;
  private final SpringProfiles profiles = new SpringProfiles();
  private final List<Node.Branch> documents = new ArrayList<>();
  private Node.Branch section = new Node.Branch(1, false, new LinkedHashMap<>());
  private boolean sectionFollowsComment;
  private final EntryCount entries = new EntryCount();

  private PropertiesParser(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /// Returns the documents that are not empty.
  static List<Node> parse(byte[] content, Consumer<String> warnings) {
    var parser = new PropertiesParser(warnings);
    parser.read(new String(content, ISO_8859_1).lines().iterator());
    parser.entries.requireAllFit();
    return List.copyOf(parser.documents);
  }

  private void read(Iterator<String> lines) {
    int number = 0;
    String previous = "";
    while (lines.hasNext()) {
      String line = lines.next();
      int first = ++number;
      var property = new StringBuilder(line);
      if (line.matches("[#!]---[ \t\f]*")) {
        boolean separated = section.children().isEmpty() && !sectionFollowsComment;
        endSection();
        section = new Node.Branch(first, false, new LinkedHashMap<>());
        sectionFollowsComment = !separated && previous.startsWith(line.substring(0, 1));
      } else if (!line.matches("(?s)[ \t\f]*[#!].*")) {
        while (isContinued(line) && lines.hasNext()) {
          line = lines.next();
          number++;
          property.append('\n').append(line);
        }
        add(first, property.toString());
      }
      previous = property.toString();
    }
    endSection();
  }

  private void add(int line, String property) {
    PropertyResourceBundle parsed;
    try {
      // Without the line break, a last letter in ISO 8859-1 would count as truncated UTF-8.
      parsed =
          new PropertyResourceBundle(
              new ByteArrayInputStream((property + "\n").getBytes(ISO_8859_1)));
    } catch (IOException | IllegalArgumentException e) {
      throw new MalformedFile(line, "\\u needs four hexadecimal digits");
    }
    for (String name : parsed.keySet()) {
      if (entries.add(line)) {
        put(section, name, new Node.Scalar(line, parsed.getString(name)));
      }
    }
  }

  private void put(Node.Branch document, String name, Node value) {
    Node old = document.children().put(name, value);
    if (old != null) {
      warnings.accept(
          value.line()
              + ": duplicate name "
              + Quoting.json(name)
              + " replaces the value of line "
              + old.line());
    }
  }

  /// For Spring, `#---` after a comment is only a comment. It still separates here if a profile
  /// follows, whose values must not become defaults.
  private void endSection() {
    if (sectionFollowsComment && !documents.isEmpty() && profiles.of(section).isEmpty()) {
      section.children().forEach((name, value) -> put(documents.getLast(), name, value));
    } else if (!section.children().isEmpty()) {
      documents.add(section);
    }
  }

  private static boolean isContinued(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }
}
