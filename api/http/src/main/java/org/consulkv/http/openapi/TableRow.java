package org.consulkv.http.openapi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// A row of one of the tables in this package's resources, whose first lines explain their syntax.
///
/// @param words what precedes ` -- `
/// @param text what follows it
record TableRow(List<String> words, String text) {
  static List<TableRow> read(String resource) {
    try (InputStream in =
        Objects.requireNonNull(TableRow.class.getResourceAsStream(resource), resource)) {
      return new String(in.readAllBytes(), UTF_8)
          .replaceAll("\\R +", " ")
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(line -> line.split(" -- ", 2))
          .map(parts ->
              new TableRow(List.of(parts[0].split(" +", -1)), parts.length > 1 ? parts[1] : ""))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("failed to read the resource " + resource, e);
    }
  }

  /// The rows by their first word.
  static Map<String, TableRow> readByName(String resource) {
    return new TreeMap<>(
        read(resource).stream().collect(Collectors.toMap(row -> row.words.getFirst(), row -> row)));
  }

  /// The words that begin with the mark, without it.
  List<String> marked(char mark) {
    return words.stream()
        .filter(word -> word.charAt(0) == mark)
        .map(word -> word.substring(1))
        .toList();
  }
}
