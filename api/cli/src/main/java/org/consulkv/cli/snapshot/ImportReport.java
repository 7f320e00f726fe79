package org.consulkv.cli.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.release.ConsulFeature;
import org.consulkv.cli.command.Terminal;

/// The included and omitted parts of a snapshot of HashiCorp Consul.
///
/// @param included numbers by kind
/// @param omitted numbers by a description with the reason
/// @param lostProtections the omissions that may restrict access
/// @param features the objects that matter to `consul migrate switch`
public record ImportReport(
    Map<String, Long> included,
    Map<String, Long> omitted,
    List<String> lostProtections,
    List<ConsulFeature.Use> features) {
  private static final int COUNT_COLUMN = 9;

  public ImportReport {
    included = Collections.unmodifiableMap(new LinkedHashMap<>(included));
    omitted = Collections.unmodifiableMap(new LinkedHashMap<>(omitted));
    lostProtections = List.copyOf(lostProtections);
    features = List.copyOf(features);
  }

  /// Verifies an archive of Consul, and reports what a restore would do with it.
  public static ImportReport of(InputStream archive, StateReader reader) throws IOException {
    List<ImportReport> reports = new ArrayList<>();
    var _ = SnapshotFile.read(archive, state -> reports.add(reader.preview(state)));
    return reports.getFirst();
  }

  public void print(Terminal terminal) {
    print(terminal, "Taken over by consul-kv:", included);
    print(terminal, "Not taken over:", omitted);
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
