package org.consulkv.cli.snapshot;

import java.util.Iterator;
import java.util.List;
import org.consulkv.cli.command.ByteSize;
import org.consulkv.cli.command.Terminal;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonWriter;

/// Formats the output of `consul snapshot inspect`.
final class InspectText {
  private static final List<String> META = List.of("ID", "Size", "Index", "Term", "Version");
  private static final int META_COLUMN = 13;
  private static final int NAME_COLUMN = 26;
  private static final int COUNT_COLUMN = 11;
  private static final String RULE = "----";

  private InspectText() {}

  static void printPretty(JsonObject meta, SnapshotContents contents, Terminal terminal) {
    for (String name : META) {
      terminal.printLines(" " + column(name, META_COLUMN) + meta.text(name));
    }
    table(terminal, "Type", contents.kinds());
    List<SnapshotContents.Total> prefixes = contents.prefixes();
    if (!prefixes.isEmpty()) {
      table(terminal, "Key Name", prefixes);
    }
  }

  private static void table(
      Terminal terminal, String heading, List<SnapshotContents.Total> totals) {
    int width = NAME_COLUMN;
    for (SnapshotContents.Total total : totals) {
      width = Math.max(width, total.name().length() + 2);
    }
    terminal.printLines("");
    terminal.printLines(row(width, heading, "Count", "Size"));
    terminal.printLines(row(width, RULE, RULE, RULE));
    for (SnapshotContents.Total total : totals) {
      terminal.printLines(
          row(width, total.name(), Long.toString(total.count()), ByteSize.format(total.bytes())));
    }
    terminal.printLines(row(width, RULE, RULE, RULE));
    terminal.printLines(row(width, "Total", "", ByteSize.format(SnapshotContents.bytes(totals))));
  }

  private static String row(int width, String name, String count, String size) {
    return " " + column(name, width) + column(count, COUNT_COLUMN) + size;
  }

  private static String column(String cell, int width) {
    return cell + " ".repeat(Math.max(1, width - cell.length()));
  }

  static void printJson(JsonObject meta, SnapshotContents contents, Terminal terminal) {
    JsonObject shown = new JsonObject();
    for (String name : META) {
      shown.put(name, meta.get(name));
    }
    List<SnapshotContents.Total> prefixes = contents.prefixes();
    JsonWriter.print(
        new JsonObject()
            .put("Meta", shown)
            .put("Stats", list(contents.kinds()))
            .put("StatsKV", list(prefixes))
            .put("TotalSize", SnapshotContents.bytes(contents.kinds()))
            .put("TotalSizeKV", SnapshotContents.bytes(prefixes)),
        "   ",
        terminal::printData);
  }

  private static Iterator<JsonObject> list(List<SnapshotContents.Total> totals) {
    return totals.stream()
        .map(total ->
            new JsonObject()
                .put("Name", total.name())
                .put("Sum", total.bytes())
                .put("Count", total.count()))
        .iterator();
  }
}
