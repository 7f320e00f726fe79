package org.consulkv.interop.rpc.wire;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consulkv.base.collection.HashTables;
import org.consulkv.base.release.ConsulRelease;
import org.consulkv.net.Ascii;
import org.consulkv.ports.Invariant;

/// The table `shapes.txt`, whose first lines describe its syntax.
///
/// Threading: thread-safe. The table is parsed when the class is loaded.
public final class Shapes {
  private static final Pattern TOKEN = Pattern.compile("[\\w./-]+|\\S");
  private static final Pattern SINCE = Pattern.compile("@([\\d.]+)");
  private static final ConsulRelease OLDEST = new ConsulRelease(0, 0, 0);

  /// The table as each release that has added a field knows it.
  private static final NavigableMap<ConsulRelease, Map<String, Shape>> BY_RELEASE =
      parseReleases(read());

  private final ConsulRelease release;
  private final Map<Shape, Shape> distinct;

  private final Map<String, String> texts;
  private final Map<String, Shape> parsed = new HashMap<>();

  private Shapes(Map<String, String> texts, ConsulRelease release, Map<Shape, Shape> distinct) {
    this.distinct = distinct;
    this.release = release;
    this.texts = texts;
  }

  /// Returns the shape of a request with the fields of all releases, and any other shape with only
  /// those that every agent gets.
  ///
  /// @param name such as `Node`, `service-defaults` or `KVS.Get.reply`
  /// @throws IllegalArgumentException if the table has no such entry
  public static Shape of(String name) {
    return of(name, name.endsWith(".request") ? BY_RELEASE.lastKey() : OLDEST);
  }

  /// Returns a shape with the fields that an agent of this release gets.
  ///
  /// @throws IllegalArgumentException if the table has no such entry
  public static Shape of(String name, ConsulRelease release) {
    ConsulRelease known = Objects.requireNonNullElse(BY_RELEASE.floorKey(release), OLDEST);
    Shape shape = Objects.requireNonNull(BY_RELEASE.get(known)).get(name);
    if (shape == null) {
      throw new IllegalArgumentException("unknown shape " + name);
    }
    return shape;
  }

  /// Returns a shape for decoding, with the fields of all releases.
  public static Optional<Shape> withAllFields(String name) {
    return Optional.ofNullable(BY_RELEASE.lastEntry().getValue().get(name));
  }

  static Set<String> names() {
    return BY_RELEASE.lastEntry().getValue().keySet();
  }

  /// Parses the table once for each release. Equal shapes are the same object, so that comparing
  /// them is cheap.
  @SuppressWarnings("CollidingKeys") // the shapes come from our own file
  private static NavigableMap<ConsulRelease, Map<String, Shape>> parseReleases(
      Map<String, String> texts) {
    Set<ConsulRelease> releases = new HashSet<>(Set.of(OLDEST));
    texts
        .values()
        .forEach(text ->
            SINCE.matcher(text).results().forEach(since -> releases.add(release(since.group(1)))));
    Map<Shape, Shape> distinct = new HashMap<>();
    NavigableMap<ConsulRelease, Map<String, Shape>> tables = new TreeMap<>();
    releases.forEach(
        release -> tables.put(release, new Shapes(texts, release, distinct).parseAll()));
    return tables;
  }

  private static ConsulRelease release(String text) {
    return ConsulRelease.parse(text + ".0")
        .orElseThrow(() -> new IllegalStateException("shapes.txt has the invalid release " + text));
  }

  private static Map<String, String> read() {
    try (InputStream in = Shapes.class.getResourceAsStream("shapes.txt")) {
      return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8)
          .replace("\n ", " ")
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .map(line -> line.split(" = ", 2))
          .collect(Collectors.toMap(entry -> entry[0], entry -> entry[1]));
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read shapes.txt", e);
    }
  }

  private Map<String, Shape> parseAll() {
    texts.keySet().forEach(this::named);
    return HashTables.copyOf(parsed);
  }

  private Shape named(String name) {
    Shape shape = parsed.get(name);
    if (shape == null) {
      Deque<String> tokens = new ArrayDeque<>();
      TOKEN
          .matcher(Objects.requireNonNull(texts.get(name), name))
          .results()
          .forEach(token -> tokens.add(token.group()));
      shape = distinct.computeIfAbsent(type(tokens), first -> first);
      Invariant.check(tokens.isEmpty(), "shapes.txt has text after the shape %s", name);
      parsed.put(name, shape);
    }
    return shape;
  }

  private Shape type(Deque<String> tokens) {
    String first = tokens.remove();
    Shape shape =
        switch (first) {
          case "{" -> struct(tokens);
          case "map" -> new Shape.MapOf(type(tokens));
          case "[" -> {
            Shape element = type(tokens);
            Invariant.check(takes(tokens, "]"), "shapes.txt has a list without an end");
            yield new Shape.ListOf(element);
          }
          default ->
              Stream.of(Shape.Scalar.values())
                  .filter(scalar -> Ascii.lower(scalar.name()).equals(first))
                  .<Shape>map(scalar -> scalar)
                  .findFirst()
                  .orElseGet(() -> named(first));
        };
    return takes(tokens, "?") ? new Shape.Nilable(shape) : shape;
  }

  private Shape.Struct struct(Deque<String> tokens) {
    Map<String, Shape> fields = new TreeMap<>();
    Set<String> hidden = new HashSet<>();
    Map<String, Set<String>> values = new HashMap<>();
    while (!takes(tokens, "}")) {
      if (takes(tokens, "+")) {
        fields.putAll(((Shape.Struct) named(tokens.remove())).fields());
      } else {
        List<String> names = new ArrayList<>();
        do {
          if (takes(tokens, "~")) {
            hidden.add(tokens.element());
          }
          knownName(tokens).ifPresent(names::add);
        } while (takes(tokens, ","));
        Invariant.check(takes(tokens, ":"), "shapes.txt has a field without a type");
        Shape shape = type(tokens);
        names.forEach(name -> fields.put(name, shape));
        if (takes(tokens, "(")) {
          Set<String> known = new HashSet<>();
          while (!takes(tokens, ")")) {
            knownName(tokens).ifPresent(known::add);
          }
          names.forEach(name -> values.put(name, HashTables.copyOf(known)));
        }
      }
      boolean _ = takes(tokens, ";");
    }
    return new Shape.Struct(
        Collections.unmodifiableMap(fields), HashTables.copyOf(hidden), HashTables.copyOf(values));
  }

  /// Reads a name; empty if it is marked with a later release.
  private Optional<String> knownName(Deque<String> tokens) {
    String name = tokens.remove();
    return takes(tokens, "@") && !release.isAtLeast(release(tokens.remove()))
        ? Optional.empty()
        : Optional.of(name);
  }

  private static boolean takes(Deque<String> tokens, String expected) {
    return expected.equals(tokens.peek()) && tokens.poll() != null;
  }
}
