package org.consulkv.cli.command;

import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.Quoting;

/// Formats a table with two spaces between the columns. No cell can forge a row or a column.
///
/// Threading: confined to one thread.
public final class Columns {
  private static final int GAP = 2;

  private final List<List<String>> rows = new ArrayList<>();

  public Columns row(String... cells) {
    return row(List.of(cells));
  }

  public Columns row(List<String> cells) {
    List<String> row = new ArrayList<>();
    for (String cell : cells) {
      String line = Quoting.escapeLine(cell);
      boolean isLast = row.size() == cells.size() - 1;
      row.add(isLast || !line.contains("  ") ? line : withoutGaps(line));
    }
    rows.add(row);
    return this;
  }

  /// Escapes the spaces that would look like the end of the cell. It may be indented.
  private static String withoutGaps(String cell) {
    String text = cell.stripLeading();
    return cell.substring(0, cell.length() - text.length())
        + text.replaceAll("(?<= ) ", "\\\\u0020");
  }

  /// Returns all rows without trailing spaces, and without a line break at the end.
  @Override
  public String toString() {
    int[] widths = widths();
    StringBuilder text = new StringBuilder();
    for (List<String> row : rows) {
      if (!text.isEmpty()) {
        text.append('\n');
      }
      int start = text.length();
      for (int i = 0; i < row.size(); i++) {
        text.append(row.get(i)).repeat(' ', widths[i] - width(row.get(i)) + GAP);
      }
      int end = text.length();
      while (end > start && text.charAt(end - 1) == ' ') {
        end--;
      }
      text.setLength(end);
    }
    return text.toString();
  }

  private int[] widths() {
    int[] widths = new int[rows.stream().mapToInt(List::size).max().orElse(0)];
    for (List<String> row : rows) {
      for (int i = 0; i < row.size(); i++) {
        widths[i] = Math.max(widths[i], width(row.get(i)));
      }
    }
    return widths;
  }

  private static int width(String cell) {
    return cell.codePointCount(0, cell.length());
  }
}
