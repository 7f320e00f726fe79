package org.consulkv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigOutcome;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.store.Store;
import org.junit.jupiter.api.Test;

/// Commands whose work is the product of their own size and that of the state.
class BoundedApplyTest {
  private final TestStore driver = new TestStore();

  private static Check[] checks(int count, String service) {
    return IntStream.range(0, count)
        .mapToObj(i -> TestStore.check("n", "c" + i, service, Check.CRITICAL))
        .toArray(Check[]::new);
  }

  private static Service tagged(int tags) {
    return Service.of("n", "web", "web", 1).toBuilder()
        .tags(Collections.nCopies(tags, "t"))
        .build();
  }

  @Test
  void marksTheServicesOfANodeOnceForAllChecksOfACommand() {
    for (int i = 0; i < 100; i++) {
      driver.register("n", Service.of("n", "s" + i, "s" + i, 1));
    }
    AtomicInteger changes = new AtomicInteger();
    driver.store.observe(_ -> changes.incrementAndGet());

    driver.register("n", checks(100, ""));

    assertThat(changes.get())
        .as("a row for each check, its history, and each service")
        .isEqualTo(300);
  }

  @Test
  void countsAllThatARowRefersTo() {
    driver.register("n", tagged(10_000));
    assertThat(driver.store.bytes()).isGreaterThan(300_000);

    driver.apply(new CatalogCommand.Deregister("n", "", ""));
    assertThat(driver.store.bytes()).as("a few rows of the activity log").isLessThan(3000);
  }

  @Test
  void refusesToCopyTheTagsOfAServiceIntoAnyNumberOfChecks() {
    driver.register("n", tagged(10_000));
    long before = driver.store.bytes();

    assertThat(driver.register("n", checks(1000, "web"))).isInstanceOf(Outcome.Failed.class);
    assertThat(driver.store.bytes()).isEqualTo(before);
    assertThat(driver.register("n", checks(10, "web"))).isNotInstanceOf(Outcome.Failed.class);
  }

  @Test
  void refusesEntriesWhoseChainsTakeTooLongToValidate() {
    driver.apply(
        new ConfigCommand.Replicate(
            IntStream.range(0, 400).mapToObj(i -> redirect("s" + i, "s" + (i + 1))).toList(),
            List.of()));

    assertThat(driver.apply(new ConfigCommand.Set(redirect("first", "s0"))))
        .isInstanceOfSatisfying(
            ConfigOutcome.Conflict.class,
            conflict -> assertThat(conflict.message()).contains("too many"));
    assertThat(driver.apply(new ConfigCommand.Delete(ConfigEntry.SERVICE_RESOLVER, "s200")))
        .as("a way out remains")
        .isEqualTo(new ConfigOutcome.Deleted());
  }

  @Test
  void validatesAnyNumberOfOrdinaryChains() {
    driver.apply(
        new ConfigCommand.Replicate(
            IntStream.range(0, 20_000).mapToObj(i -> redirect("s" + i, "web")).toList(),
            List.of()));

    assertThat(driver.apply(new ConfigCommand.Set(redirect("first", "s0"))))
        .isEqualTo(new ConfigOutcome.Stored());
  }

  @Test
  void estimatesARestoreByItsRowsAndNotByItsLength() throws IOException {
    driver.register("n", tagged(10_000));
    byte[] image = driver.image();

    var store = new Store();
    var size = StateImage.restoreSize(store.snapshot(), new ByteArrayInputStream(image), 256 << 20);
    assertThat(store.bytesToRestore(size))
        .isGreaterThan(10L * image.length)
        .isBetween(driver.store.bytes(), driver.store.bytes() + image.length);
  }

  @Test
  void reapsManyTombstonesInSeveralCommands() {
    driver.apply(
        IntStream.range(0, 2_000)
            .mapToObj(i -> Key.of("k" + i))
            .flatMap(
                key -> Stream.of(new KvCommand.Set(key, Bytes.EMPTY, 0), new KvCommand.Delete(key)))
            .toArray(Command[]::new));
    var reap = new KvCommand.ReapTombstones(driver.index());

    driver.apply(reap);
    assertThat(KvQueries.oldestTombstone(driver.store.snapshot())).isPresent();
    driver.apply(reap);
    assertThat(KvQueries.oldestTombstone(driver.store.snapshot())).isEmpty();
  }

  private static ConfigEntry redirect(String from, String to) {
    Fields data = Fields.NONE.with("Redirect", Fields.NONE.with("Service", new Text(to)));
    return new ConfigEntry(ConfigEntry.SERVICE_RESOLVER, from, data, 0, 0);
  }

  @Test
  void refusesToDecodeRowsThatAreTooLargeForTheHeap() throws IOException {
    driver.register("n", tagged(1_000_000));
    var image = new ByteArrayOutputStream();
    StateImage.write(driver.store.snapshot(), 0, image);
    assertThat(restoreBytes(image, 1 << 30)).isPositive();
    assertThatThrownBy(() -> restoreBytes(image, 256 << 20)).hasMessageStartingWith("a row of");
    assertThatThrownBy(() -> restoreBytes(image, 16 << 20)).hasMessageStartingWith("a block of");
  }

  private static long restoreBytes(ByteArrayOutputStream image, long heapBytes) throws IOException {
    return StateImage.restoreSize(
            new Store().snapshot(), new ByteArrayInputStream(image.toByteArray()), heapBytes / 8)
        .rowBytes();
  }
}
