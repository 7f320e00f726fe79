package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.consulkv.base.text.Quoting.printable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.consulkv.directory.RelativeNames;
import org.consulkv.directory.ValueBudget;
import org.consulkv.process.CommandError;

/// Collects the names and values of files in memory. The limits include what aliases in YAML expand
/// to.
///
/// Threading: confined to one thread.
final class Contents {
  static final int MAX_ENTRIES = 1_000_000;
  static final String TOO_MANY = "more than " + MAX_ENTRIES + " entries";
  private static final int MAX_EXPANDED_FILE_MIB = 4;
  private static final int MAX_NAME_CHARS = 4096;
  private static final int MAX_WARNINGS = 20;

  private final SortedMap<String, byte[]> values = new TreeMap<>();
  private final Map<String, String> origins = new HashMap<>();
  private final ValueBudget budget = new ValueBudget();
  private final List<String> warnings = new ArrayList<>();
  private int entries;

  List<String> warnings() {
    return warnings;
  }

  private void warn(String text) {
    if (warnings.size() <= MAX_WARNINGS) {
      warnings.add(warnings.size() < MAX_WARNINGS ? text : "Further warnings are left out");
    }
  }

  SortedMap<String, byte[]> values() {
    return values;
  }

  /// Adds a file as one value, or, if `expand` is set and it has a [Format], as one per scalar.
  void add(String name, Path file, boolean expand) throws IOException {
    String origin = printable(file.toString());
    long size = Files.size(file);
    Optional<Format> format = expand ? Format.of(name) : Optional.empty();
    if (format.isEmpty()) {
      budget.charge(origin, name, size);
      put(name, Files.readAllBytes(file), origin);
      return;
    }
    if (size > MAX_EXPANDED_FILE_MIB << 20) {
      throw new CommandError(
          "Error! " + origin + ": cannot expand more than " + MAX_EXPANDED_FILE_MIB + " MiB");
    }
    byte[] content = Files.readAllBytes(file);
    try {
      Consumer<String> warn = text -> warn(origin + ":" + text);
      new Documents(warn)
          .byFolder(Format.stem(name), format.get(), format.get().parse(content, warn))
          .forEach((folder, node) -> flatten(folder, node, origin, 0));
    } catch (MalformedFile e) {
      throw CommandError.inFile("Error! " + origin + ":" + e.getMessage());
    }
  }

  private void flatten(String name, Node node, String file, int depth) {
    if (++entries > MAX_ENTRIES) {
      throw new MalformedFile(node.line(), TOO_MANY);
    }
    if (name.length() > MAX_NAME_CHARS) {
      throw new MalformedFile(node.line(), "a key has more than " + MAX_NAME_CHARS + " characters");
    }
    switch (node) {
      case Node.Scalar(int line, String text) -> {
        if (!RelativeNames.isUnicode(text)) {
          throw new MalformedFile(line, "the value is not valid Unicode");
        }
        byte[] value = text.getBytes(UTF_8);
        budget.charge(file + ":" + line, name, value.length);
        put(name, value, file + ":" + line);
      }
      case Node.Binary(int line, ByteBuffer bytes) -> {
        budget.charge(file + ":" + line, name, bytes.remaining());
        byte[] value = new byte[bytes.remaining()];
        bytes.get(0, value);
        put(name, value, file + ":" + line);
      }
      case Node.Branch branch when depth == Node.MAX_DEPTH ->
          throw MalformedFile.tooDeep(branch.line());
      // Traefik turns on TLS with "tls: {}". A whole file without settings makes no key.
      case Node.Branch branch when depth > 0 && branch.children().isEmpty() ->
          flatten(name, new Node.Scalar(branch.line(), ""), file, depth);
      case Node.Branch branch ->
          branch
              .children()
              .forEach((part, child) ->
                  flatten(name + "/" + RelativeNames.ofValue(part), child, file, depth + 1));
    }
  }

  private void put(String name, byte[] value, String origin) {
    Optional<String> problem =
        RelativeNames.problem(name)
            .or(() ->
                Optional.ofNullable(origins.put(name, origin))
                    .map(other -> "is also defined by " + other));
    if (problem.isPresent()) {
      throw new CommandError("Error! " + origin + ": " + printable(name) + " " + problem.get());
    }
    values.put(name, value);
  }
}
