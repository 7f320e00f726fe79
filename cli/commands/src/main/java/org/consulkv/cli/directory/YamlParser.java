package org.consulkv.cli.directory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.MappingStartEvent;
import org.snakeyaml.engine.v2.events.NodeEvent;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.ScannerException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/// Builds nodes from the events of SnakeYAML Engine. The library constructs no objects, so scalars
/// keep their text, and the limits on nesting and aliases are ours.
///
/// Threading: confined to one thread.
final class YamlParser {
  private static final String STANDARD_TAG = "tag:yaml.org,2002:";
  private static final Set<String> TYPES =
      Set.of(
          "str",
          "int",
          "float",
          "bool",
          "null",
          "map",
          "seq",
          "binary",
          "timestamp",
          "set",
          "omap",
          "pairs",
          "!");
  private static final Set<String> NULLS = Set.of("~", "null", "Null", "NULL");

  private Iterator<Event> events = Collections.emptyIterator();
  private final Map<String, Node> anchors = new HashMap<>();
  private int line = 1;
  private final EntryCount entries = new EntryCount();
  private int mergedEntries;

  private YamlParser() {}

  private List<Node> read(String text) {
    // With a smaller buffer, the library copies a long scalar once for each part that it reads.
    LoadSettings settings =
        LoadSettings.builder()
            .setBufferSize(text.length() + 1)
            .setCodePointLimit(Integer.MAX_VALUE)
            .build();
    try {
      return documents(text, settings);
    } catch (ScannerException e) {
      if (!text.contains("\t")) {
        throw e;
      }
      return new YamlParser().documents(YamlTabs.asSpaces(text, settings), settings);
    }
  }

  /// Returns the documents that are not empty.
  static List<Node> parse(String text) {
    var parser = new YamlParser();
    try {
      return parser.read(text);
    } catch (MarkedYamlEngineException e) {
      String context =
          e.getContextMark()
              .map(start -> " (" + e.getContext() + " from line " + (start.getLine() + 1) + ")")
              .orElse("");
      throw new MalformedFile(parser.lineOf(e.getProblemMark()), e.getProblem() + context);
    } catch (ReaderException e) {
      int position = Math.max(0, text.indexOf(e.getCodePoint()));
      throw new MalformedFile(
          Format.lineAfter(text.substring(0, position)), "invalid control character");
    } catch (YamlEngineException | IllegalArgumentException e) {
      throw new MalformedFile(parser.line, "invalid YAML: " + e.getMessage());
    }
  }

  private List<Node> documents(String text, LoadSettings settings) {
    events = new Parse(settings).parseString(text).iterator();
    List<Node> documents = new ArrayList<>();
    while (events.hasNext()) {
      Event event = next();
      if (event instanceof NodeEvent && !isEmpty(event)) {
        boolean fits = documents.isEmpty() || entries.add(line);
        Node document = node(event, 0);
        if (fits) {
          documents.add(document);
        }
      }
    }
    entries.requireAllFit();
    if (documents.size() > 1) {
      documents.removeIf(it -> it instanceof Node.Scalar scalar && scalar.text().isEmpty());
    }
    return documents;
  }

  private static boolean isEmpty(Event event) {
    return event instanceof ScalarEvent scalar && scalar.isPlain() && scalar.getValue().isEmpty();
  }

  private Node node(Event event, int depth) {
    Node node =
        switch (event) {
          case AliasEvent alias -> resolve(alias.getAlias().getValue());
          case ScalarEvent scalar -> scalar(scalar);
          default -> branch((CollectionStartEvent) event, depth);
        };
    ((NodeEvent) event).getAnchor().ifPresent(anchor -> anchors.put(anchor.getValue(), node));
    return node;
  }

  /// An anchor is known after the end of its node, so there are no cycles.
  private Node resolve(String alias) {
    Node node = anchors.get(alias);
    if (node == null) {
      throw new MalformedFile(line, "*" + alias + " does not follow a complete &" + alias);
    }
    return node;
  }

  private Node scalar(ScalarEvent event) {
    requireStandard(event.getTag());
    if (event.getTag().equals(Optional.of(STANDARD_TAG + "binary"))) {
      return binary(event.getValue());
    }
    boolean isNull =
        event
            .getTag()
            .map((STANDARD_TAG + "null")::equals)
            .orElse(event.isPlain() && NULLS.contains(event.getValue()));
    return new Node.Scalar(line, isNull ? "" : event.getValue());
  }

  private Node binary(String base64) {
    try {
      return new Node.Binary(
          line, ByteBuffer.wrap(Base64.getDecoder().decode(base64.replaceAll("\\s", ""))));
    } catch (IllegalArgumentException e) {
      throw new MalformedFile(line, "!!binary needs Base64");
    }
  }

  private Node branch(CollectionStartEvent start, int depth) {
    if (depth == Node.MAX_DEPTH) {
      throw MalformedFile.tooDeep(line);
    }
    requireStandard(start.getTag());
    int first = line;
    boolean isList = !(start instanceof MappingStartEvent);
    Map<String, Node> children = new LinkedHashMap<>();
    Map<String, Node> merged = new LinkedHashMap<>();
    for (Event event = next(); !(event instanceof CollectionEndEvent); event = next()) {
      int at = line;
      boolean fits = entries.add(at);
      Node node = node(event, depth + 1);
      if (!fits) {
        if (!isList) {
          var _ = node(next(), depth + 1);
        }
      } else if (isList) {
        children.put(Integer.toString(children.size()), node);
      } else if (event instanceof ScalarEvent key && key.isPlain() && key.getValue().equals("<<")) {
        merge(node(next(), depth + 1), merged);
      } else if (node instanceof Node.Scalar scalar) {
        String name = event instanceof ScalarEvent key ? key.getValue() : scalar.text();
        if (children.put(name, node(next(), depth + 1)) != null) {
          throw MalformedFile.duplicate(at, name);
        }
      } else {
        throw new MalformedFile(at, "a name must be a scalar");
      }
    }
    merged.forEach(children::putIfAbsent);
    return new Node.Branch(first, isList, children);
  }

  private void merge(Node value, Map<String, Node> into) {
    Collection<Node> sources =
        value instanceof Node.Branch list && list.isList()
            ? list.children().values()
            : List.of(value);
    for (Node source : sources) {
      if (!(source instanceof Node.Branch mapping) || mapping.isList()) {
        throw new MalformedFile(line, "<< needs a mapping or a list of mappings");
      }
      mergedEntries += 1 + mapping.children().size();
      if (mergedEntries > Contents.MAX_ENTRIES) {
        throw new MalformedFile(line, Contents.TOO_MANY);
      }
      mapping.children().forEach(into::putIfAbsent);
    }
  }

  /// A tag such as `!include` has a meaning that the text alone would lose.
  private void requireStandard(Optional<String> tag) {
    if (tag.isPresent() && !TYPES.contains(tag.get().replace(STANDARD_TAG, ""))) {
      throw new MalformedFile(line, "unsupported tag " + tag.get().replace(STANDARD_TAG, "!!"));
    }
  }

  private Event next() {
    Event event = events.next();
    line = lineOf(event.getStartMark());
    return event;
  }

  private int lineOf(Optional<Mark> mark) {
    return mark.map(at -> at.getLine() + 1).orElse(line);
  }
}
