package org.consulkv.http.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.UnpooledByteBufAllocator;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.consulkv.state.Indexed;
import org.consulkv.testkit.tier.IntegrationTier;
import org.junit.jupiter.api.Test;

class ResponseCacheTest {
  private static final ResponseFormat<String> FORM =
      ResponseFormat.json((json, text) -> json.writeString(text));
  private static final AtomicInteger EVALUATIONS = new AtomicInteger();

  private static final long LIMIT_BYTES = 16 << 20;

  private final ResponseCache answers = new ResponseCache(() -> LIMIT_BYTES);

  private record TestQuery(int number, int bytes) {
    Indexed<ReadResult<String>> evaluate() {
      EVALUATIONS.incrementAndGet();
      return new Indexed<>(1, new ReadResult<>("x".repeat(bytes), FORM, false, false));
    }
  }

  @Test
  void evaluatesAQueryOnceForEachVersion() {
    Object version = new Object();
    Object later = new Object();
    int before = EVALUATIONS.get();
    Indexed<ReadResult<String>> first = ask(new TestQuery(1, 10), version);
    assertThat(ask(new TestQuery(1, 10), version)).isSameAs(first);
    assertThat(EVALUATIONS.get() - before).isEqualTo(1);
    assertThat(ask(new TestQuery(1, 10), later)).isNotSameAs(first);
    assertThat(EVALUATIONS.get() - before).isEqualTo(2);
  }

  @Test
  @IntegrationTier
  void staysBelowTheMemoryLimit() {
    Object version = new Object();
    for (int i = 0; i < 200; i++) {
      ask(new TestQuery(i, 1 << 20), version);
      ask(new TestQuery(0, 1 << 20), version);
      assertThat(answers.sizeBytes()).isLessThanOrEqualTo(LIMIT_BYTES);
    }
    int before = EVALUATIONS.get();
    ask(new TestQuery(0, 1 << 20), version);
    assertThat(EVALUATIONS.get() - before).as("evaluations of a frequent query").isZero();
  }

  @Test
  void doesNotCacheVeryLargeResponses() {
    ask(new TestQuery(1, (int) LIMIT_BYTES / 8), new Object());
    assertThat(answers.sizeBytes()).isZero();
  }

  @Test
  void countsTheMemoryOfQueries() {
    Object version = new Object();
    for (int i = 0; i < 200; i++) {
      ask(new TestQuery(i, 10), 1 << 20, version);
      assertThat(answers.sizeBytes()).isBetween(1L << 20, LIMIT_BYTES);
    }
  }

  private Indexed<ReadResult<String>> ask(TestQuery query, Object version) {
    return ask(query, 100, version);
  }

  private Indexed<ReadResult<String>> ask(TestQuery query, long queryBytes, Object version) {
    return answers.get(
        query, queryBytes, version, UnpooledByteBufAllocator.DEFAULT, query::evaluate);
  }

  @Test
  void keepsOnlyTheBodyAndNotTheRowsThatItWasWrittenFrom() {
    ResponseFormat<byte[]> length =
        ResponseFormat.json((json, row) -> json.writeNumber(row.length));
    List<WeakReference<byte[]>> rows = new ArrayList<>();
    var _ =
        answers
            .get(
                "length",
                100,
                new Object(),
                UnpooledByteBufAllocator.DEFAULT,
                () -> {
                  byte[] row = new byte[1 << 20];
                  rows.add(new WeakReference<>(row));
                  return new Indexed<>(1, new ReadResult<>(row, length, false, false));
                })
            .index();

    System.gc();

    assertThat(rows.getFirst().refersTo(null)).as("the row was collected").isTrue();
    assertThat(answers.sizeBytes()).isPositive();
  }
}
