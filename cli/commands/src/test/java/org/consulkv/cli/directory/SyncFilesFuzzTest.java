package org.consulkv.cli.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.directory.RelativeNames;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.testkit.fuzz.FuzzTarget;

/// The files that `kv sync` expands into keys, and the JSON reader of all commands.
public class SyncFilesFuzzTest extends FuzzTarget {
  @Override
  protected void decode(byte[] input) throws Exception {
    for (Format format : Format.values()) {
      attempt(
          MalformedFile.class,
          () -> new Documents(_ -> {}).byFolder("f", format, format.parse(input, _ -> {})));
    }
    var _ = RelativeNames.problem(new String(input, UTF_8));
    // The first copy replaces unpaired surrogates.
    attempt(
        JsonError.class,
        () -> reprint(input),
        printed -> assertThat(reprint(reprint(printed))).isEqualTo(reprint(printed)));
  }

  private static byte[] reprint(byte[] json) {
    return JsonWriter.compact(JsonReader.read(json)).getBytes(UTF_8);
  }

  /// The JDK allocates a buffer of 16 KB for each line of a properties file.
  @Override
  protected long baseAllocationBytes() {
    return 600 << 20;
  }
}
