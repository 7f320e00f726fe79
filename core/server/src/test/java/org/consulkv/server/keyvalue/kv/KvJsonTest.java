package org.consulkv.server.keyvalue.kv;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.server.format.json.Json;
import org.consulkv.testkit.records.RecordExtremes;
import org.junit.jupiter.api.Test;

class KvJsonTest {
  @Test
  void theHandWrittenEncoderEqualsTheMapping() {
    RecordExtremes.of(KvMappings.Detailed.class)
        .forEach((path, it) ->
            assertThat(
                    Json.bytes(
                        false, json -> KvJson.entry(json, it.entry(), it.details(), it.health())))
                .as(path)
                .isEqualTo(KvMappings.DETAILED.bytes(it)));
  }
}
