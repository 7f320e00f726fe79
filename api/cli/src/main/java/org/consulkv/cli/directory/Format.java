package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.consulkv.cli.json.JsonError;
import org.consulkv.cli.json.JsonObject;
import org.consulkv.cli.json.JsonReader;

/// The formats of files that can be expanded into keys.
enum Format {
  JSON,
  YAML,
  PROPERTIES;

  /// Returns the format that the extension of a file stands for.
  static Optional<Format> of(String name) {
    int dot = name.lastIndexOf('.');
    boolean hasStem = dot > name.lastIndexOf('/') + 1;
    return switch (hasStem ? name.substring(dot).toLowerCase(Locale.ROOT) : "") {
      case ".json" -> Optional.of(JSON);
      case ".yaml", ".yml" -> Optional.of(YAML);
      case ".properties" -> Optional.of(PROPERTIES);
      default -> Optional.empty();
    };
  }

  /// Returns the key or folder that a file of some format is expanded to.
  static String stem(String name) {
    return name.substring(0, name.lastIndexOf('.'));
  }

  /// @throws MalformedFile if the content is not in this format, or not in UTF-8
  Node parse(byte[] content) {
    String text = decode(content);
    return switch (this) {
      case JSON -> json(text);
      case YAML -> YamlParser.parse(text);
      case PROPERTIES -> properties(text);
    };
  }

  /// Removes a byte order mark.
  private static String decode(byte[] content) {
    CharBuffer decoded = CharBuffer.allocate(content.length);
    boolean invalid = UTF_8.newDecoder().decode(ByteBuffer.wrap(content), decoded, true).isError();
    String text = decoded.flip().toString();
    if (invalid) {
      throw new MalformedFile(lineAfter(text), "invalid UTF-8");
    }
    return text.startsWith("\uFEFF") ? text.substring(1) : text;
  }

  /// Returns the line of the character that follows a text.
  static int lineAfter(String text) {
    return 1 + (int) text.chars().filter(c -> c == '\n').count();
  }

  private static Node json(String text) {
    try {
      return node(JsonReader.readLocated(text.getBytes(UTF_8), Node.MAX_PER_FILE));
    } catch (JsonError e) {
      throw new MalformedFile(e.line(), e.text());
    }
  }

  private static Node node(JsonReader.Located located) {
    Map<String, Node> children = new LinkedHashMap<>();
    if (located.value() instanceof JsonObject object) {
      for (String name : object.names()) {
        children.put(name, node((JsonReader.Located) Objects.requireNonNull(object.get(name))));
      }
    } else if (located.value() instanceof List<?> list) {
      for (Object element : list) {
        children.put(Integer.toString(children.size()), node((JsonReader.Located) element));
      }
    } else {
      return new Node.Scalar(located.line(), JsonObject.textOf(located.value()));
    }
    return new Node.Branch(located.line(), located.value() instanceof List, children);
  }

  /// Passes one property at a time to [Properties], which reports neither lines nor duplicates.
  private static Node properties(String text) {
    Map<String, Node> children = new LinkedHashMap<>();
    int number = 0;
    for (Iterator<String> lines = text.lines().iterator(); lines.hasNext(); ) {
      String line = lines.next();
      int first = ++number;
      var property = new StringBuilder(line);
      boolean comment = line.matches("(?s)[ \t\f]*[#!].*");
      while (!comment && isContinued(line) && lines.hasNext()) {
        line = lines.next();
        number++;
        property.append('\n').append(line);
      }
      var parsed = new Properties();
      try {
        parsed.load(new StringReader(property.toString()));
      } catch (IOException | IllegalArgumentException e) {
        throw new MalformedFile(first, "\\u needs four hexadecimal digits");
      }
      for (String name : parsed.stringPropertyNames()) {
        if (children.put(name, new Node.Scalar(first, parsed.getProperty(name, ""))) != null) {
          throw MalformedFile.duplicate(first, name);
        }
      }
      if (children.size() > Node.MAX_PER_FILE) {
        throw MalformedFile.tooLong(first);
      }
    }
    return new Node.Branch(1, false, children);
  }

  private static boolean isContinued(String line) {
    int end = line.length();
    while (end > 0 && line.charAt(end - 1) == '\\') {
      end--;
    }
    return (line.length() - end) % 2 == 1;
  }
}
