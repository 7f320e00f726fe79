package org.consulkv.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class BatcherTest {
  private final List<Batch<String>> entries = new ArrayList<>();
  private final Batcher<String> batcher = new Batcher<>(LogLimits.DEFAULT, entries::add);

  @BeforeEach
  void leaveOneEntryOfFiveCommandsInFlight() {
    propose(7, 1);
    complete(0);
    complete(1);
  }

  @Test
  void aFewCommandsWaitUntilALargerEntryIsComplete() {
    propose(4, 1);
    assertThat(entries).map(Batch::size).containsExactly(1, 1, 5);

    complete(2);

    assertThat(entries).map(Batch::size).containsExactly(1, 1, 5, 4);
  }

  @Test
  void aQueueAsLargeAsTheEntryInFlightDoesNotWait() {
    propose(5, 1);
    assertThat(entries).map(Batch::size).containsExactly(1, 1, 5, 5);
  }

  @Test
  void theProposersOfALargeEntryShareAnEntryAgainWhileASmallOneIsInFlight() {
    propose(1, 1);
    complete(2);

    propose(5, 1);

    assertThat(entries).map(Batch::size).containsExactly(1, 1, 5, 1, 5);
  }

  @Test
  void aFullEntryDoesNotWait() {
    propose(1, LogLimits.DEFAULT.entryBytes());
    assertThat(entries).map(Batch::size).containsExactly(1, 1, 5, 1);
  }

  @Test
  void anExceptionOfTheAppenderFailsItsBatchAndNoOther() {
    var failing =
        new Batcher<String>(
            LogLimits.DEFAULT,
            batch -> {
              if (batch.bytes() == 1) {
                throw new IllegalStateException("a bug");
              }
              batch.complete(List.of("done"));
            });

    assertThat(failing.propose(Bytes.utf8("a")).exceptionNow())
        .isInstanceOfSatisfying(
            LogException.class, e -> assertThat(e.reason()).isEqualTo(LogException.Reason.UNKNOWN));
    assertThat(failing.propose(Bytes.utf8("bb"))).isCompletedWithValue("done");
  }

  private void propose(int commands, int bytes) {
    for (int i = 0; i < commands; i++) {
      var _ = batcher.propose(Bytes.owning(new byte[bytes]));
    }
  }

  private void complete(int entry) {
    entries.get(entry).complete(Collections.nCopies(entries.get(entry).size(), "done"));
  }
}
