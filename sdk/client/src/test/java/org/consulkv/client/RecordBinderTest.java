package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigDecimal;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consulkv.protocol.api.KvCalls;
import org.junit.jupiter.api.Test;

class RecordBinderTest {
  record Scalars(String name, int maxItems, long bytes, double rate, boolean open, DayOfWeek day) {}

  record Database(URI url) {}

  record Folders(Optional<Database> db, List<Duration> delays, Map<String, Boolean> flags) {}

  record Values(
      Set<String> hosts, Instant since, BigDecimal price, Map<DayOfWeek, List<Integer>> hours) {}

  record Inline(List<Scalars> shops, Map<String, BigDecimal> rates) {}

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
  void convertsListsWithCommasAndValueTypes() {
    assertThat(
            bind(
                Values.class,
                "hosts=[::1]:80, b,b",
                "since=2030-01-31T12:00:00Z",
                "price=0.10",
                "hours/monday=9, 17"))
        .isEqualTo(
            new Values(
                Set.of("[::1]:80", "b"),
                Instant.parse("2030-01-31T12:00:00Z"),
                new BigDecimal("0.10"),
                Map.of(DayOfWeek.MONDAY, List.of(9, 17))));
  }

  @Test
  void convertsJsonWithExactNumbers() {
    String shop =
        "{'name': 'a,]', 'max_items': 3, 'bytes': 9007199254740993, 'rate': 1, 'open': true, 'day':"
            + " 'MONDAY', 'other': {}}";
    Scalars expected = new Scalars("a,]", 3, 9007199254740993L, 1, true, DayOfWeek.MONDAY);
    assertThat(
            bind(
                Inline.class,
                "shops=[" + shop + ",\n" + shop + "]",
                "rates={'a/b': 0.10, 'c': null}"))
        .isEqualTo(new Inline(List.of(expected, expected), Map.of("a/b", new BigDecimal("0.10"))));
    assertThat(
            bind(
                    Values.class,
                    "since=2030-01-31T12:00:00Z",
                    "price=1",
                    "hours={'monday' : [9], 'friday':[]}")
                .hours())
        .isEqualTo(Map.of(DayOfWeek.MONDAY, List.of(9), DayOfWeek.FRIDAY, List.of()));
  }

  @Test
  void aLaterFolderReplacesValuesAndListsAndMergesMaps() {
    List<KvEntry> defaults =
        entries("all/", "db={'url': 'a:a'}", "delays=1s,2s", "flags/a=true", "flags/b=true");
    List<KvEntry> own = entries("app/", "DB/url=b:b", "delays/5=3s", "flags={'b': false}");
    assertThat(
            new RecordBinder<>(ConfigSource.of("all", "app"), Folders.class)
                .bind(List.of(defaults, own)))
        .isEqualTo(
            new Folders(
                Optional.of(new Database(URI.create("b:b"))),
                List.of(Duration.ofSeconds(3)),
                Map.of("a", true, "b", false)));
  }

  @Test
  void aConverterReplacesTheFormatOfARecordAndHidesTheValue() {
    var binder =
        new RecordBinder<>(
            ConfigSource.of("app")
                .withConverter(Database.class, text -> new Database(URI.create(text))),
            Folders.class);
    assertThat(binder.bind(List.of(entries("app/", "db=a:b\n"))).db())
        .contains(new Database(URI.create("a:b")));
    assertThatThrownBy(() -> binder.bind(List.of(entries("app/", "db=a secret"))))
        .hasMessage("the value of app/db must be a valid Database")
        .hasNoCause();
  }

  @Test
  void refusesAValueBesideAFolder() {
    assertThatThrownBy(() -> bind(Folders.class, "delays=1s", "delays/0=2s"))
        .hasMessageContaining("app/delays has both");
  }

  @Test
  void anEmptyFolderIsAbsent() {
    assertThat(bind(Folders.class, "=", "db/=", "delays/="))
        .isEqualTo(new Folders(Optional.empty(), List.of(), Map.of()));
  }

  @Test
  void errorsNameTheKeyButNotItsValue() {
    Map.of(
            "db/uri=a",
            "the key app/db/url is missing",
            "db/url=a secret",
            "the value of app/db/url must be a URI",
            "flags/a=yes",
            "the value of app/flags/a must be true or false",
            "delays/0=1m30",
            "the value of app/delays/0 must be a duration such as 1m30s",
            "delays/1=999999d",
            "the value of app/delays/1 must be a duration such as 1m30s",
            "flags=a",
            "app/flags must be a folder or a JSON object",
            "flags={\"a\": secret}",
            "the value of app/flags is not valid JSON",
            "flags={\"a\": true} secret",
            "the value of app/flags is not valid JSON",
            "delays=[\"1s\"",
            "the value of app/delays is not valid JSON",
            "delays=1s,secret",
            "the value of app/delays/1 must be a duration such as 1m30s")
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
    return new RecordBinder<>(ConfigSource.of("app/"), type)
        .bind(List.of(entries("app/", entries)));
  }

  private static List<KvEntry> entries(String folder, String... assignments) {
    return Stream.of(assignments).map(each -> entry(folder + each.replace('\'', '"'))).toList();
  }

  private static KvEntry entry(String assignment) {
    String[] parts = assignment.split("=", 2);
    return new KvEntry(KvCalls.operation("set", parts[0], parts[1].getBytes(UTF_8)));
  }
}
