package org.consulkv.cli.snapshot;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.cli.command.Terminal;

/// The included and omitted parts of a snapshot of HashiCorp Consul.
///
/// @param included numbers by kind
/// @param omitted numbers by a description with the reason
/// @param lostProtections the omissions that may restrict access
public record ImportReport(
    Map<String, Long> included, Map<String, Long> omitted, List<String> lostProtections) {
  private static final int COUNT_COLUMN = 9;

  public ImportReport {
    included = Collections.unmodifiableMap(new LinkedHashMap<>(included));
    omitted = Collections.unmodifiableMap(new LinkedHashMap<>(omitted));
    lostProtections = List.copyOf(lostProtections);
  }

  public void print(Terminal terminal) {
    print(terminal, "Imported by consul-kv:", included);
    print(terminal, "Not imported:", omitted);
  }

  private static void print(Terminal terminal, String heading, Map<String, Long> counts) {
    if (!counts.isEmpty()) {
      terminal.print(heading);
    }
    counts.forEach((what, count) ->
        terminal.print(
            " ".repeat(Math.max(1, COUNT_COLUMN - count.toString().length()))
                + count
                + "  "
                + what));
  }
}
