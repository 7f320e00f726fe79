package org.consulkv.http.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KvFormatsTest {
  @ParameterizedTest
  @CsvSource({"1, 0", "100, 10", "100, 100000", "3, 500000"})
  void estimatesTheLengthOfAListOfEntries(int count, int valueBytes) throws IOException {
    List<KvEntry> entries =
        IntStream.range(0, count)
            .mapToObj(i ->
                new KvEntry(
                    Key.of("a/key/" + i), Bytes.owning(new byte[valueBytes]), 0, 0, null, 7, 9))
            .toList();
    var body = new ByteArrayOutputStream();

    KvFormats.ENTRIES.write(entries, true, body);

    assertThat(KvFormats.ENTRIES.expectedBytes(entries))
        .isBetween((long) body.size(), body.size() + 64 + 256L * count);
  }
}
