package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.consulkv.base.file.InvalidTextException;
import org.consulkv.base.file.TextFiles;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;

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

  /// Returns the documents of a file.
  ///
  /// @param warnings receives `LINE: TEXT`
  /// @throws MalformedFile if the content is not in this format
  List<Node> parse(byte[] content, Consumer<String> warnings) {
    return switch (this) {
      case JSON -> List.of(json(decode(content)));
      case YAML -> YamlParser.parse(decode(content));
      case PROPERTIES ->
          PropertiesParser.parse(
              TextFiles.hasByteOrderMark(content) ? decode(content).getBytes(UTF_8) : content,
              warnings);
    };
  }

  private String decode(byte[] content) {
    try {
      return TextFiles.decode(content, name());
    } catch (InvalidTextException e) {
      throw new MalformedFile(e.line(), e.reason());
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read from memory", e);
    }
  }

  /// Returns the line of the character that follows a text.
  static int lineAfter(String text) {
    return 1 + (int) text.chars().filter(c -> c == '\n').count();
  }

  private static Node json(String text) {
    try {
      var entries = new EntryCount();
      JsonReader.Located all = JsonReader.readSettings(text.getBytes(UTF_8), entries::add);
      entries.requireAllFit();
      return node(all);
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
}
