package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RecordBinderTest {
  record Scalars(String name, int maxItems, long bytes, double rate, boolean open, DayOfWeek day) {}

  record Database(URI url) {}

  record Folders(Optional<Database> db, List<Duration> delays, Map<String, Boolean> flags) {}

  record Recursive(Optional<Recursive> next) {}

  record Unsupported(Optional<Thread> thread) {}

  @Test
  void convertsValuesAndIgnoresOtherKeys() {
    assertThat(
            bind(
                Scalars.class,
                "name= a",
                "max-items=3\n",
                "BYTES=-5",
                "rate=0.5",
                "open=True",
                "day=monday",
                "other=1"))
        .isEqualTo(new Scalars(" a", 3, -5, 0.5, true, DayOfWeek.MONDAY));
  }

  @Test
  void convertsFolders() {
    assertThat(
            bind(
                Folders.class,
                "db/url=a:b",
                "delays/10=1m1.5s",
                "delays/2=PT2S",
                "delays/3=5ms",
                "flags/A-b=false"))
        .isEqualTo(
            new Folders(
                Optional.of(new Database(URI.create("a:b"))),
                List.of(Duration.ofSeconds(2), Duration.ofMillis(5), Duration.ofMillis(61_500)),
                Map.of("A-b", false)));
  }

  @Test
  void anEmptyFolderIsAbsent() {
    assertThat(bind(Folders.class, "=", "db/=", "delays/="))
        .isEqualTo(new Folders(Optional.empty(), List.of(), Map.of()));
  }

  @Test
  void errorsNameTheKeyButNotItsValue() {
    Map.of(
            "db/uri=a", "the key app/db/url is missing",
            "db/url=a secret", "the value of app/db/url must be a URI",
            "flags/a=yes", "the value of app/flags/a must be true or false",
            "delays/0=1m30", "the value of app/delays/0 must be a duration such as 1m30s",
            "delays/1=999999d", "the value of app/delays/1 must be a duration such as 1m30s",
            "delays=1s,2s", "app/delays must be a folder, but has a value")
        .forEach((entry, message) ->
            assertThatThrownBy(() -> bind(Folders.class, entry)).hasMessage(message).hasNoCause());
  }

  @Test
  void refusesTwoSpellingsOfOneName() {
    assertThatThrownBy(() -> bind(Database.class, "URL=a", "url=b"))
        .hasMessageContaining("app/URL and app/url");
  }

  @Test
  void refusesUnsupportedTypesBeforeTheirKeysExist() {
    assertThatThrownBy(() -> bind(Recursive.class)).hasMessageContaining("recursive type");
    assertThatThrownBy(() -> bind(Unsupported.class)).hasMessageContaining("java.lang.Thread");
  }

  private static <T extends Record> T bind(Class<T> type, String... entries) {
    return new RecordBinder<>("app/", type)
        .bind(Stream.of(entries).map(RecordBinderTest::entry).toList());
  }

  private static KvEntry entry(String assignment) {
    String[] parts = assignment.split("=", 2);
    return new KvEntry(
        Json.parse(
            Json.write(Map.of("Key", "app/" + parts[0], "Value", parts[1].getBytes(UTF_8)))));
  }
}
