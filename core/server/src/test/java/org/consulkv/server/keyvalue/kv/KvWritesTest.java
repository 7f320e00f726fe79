package org.consulkv.server.keyvalue.kv;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LogException.Reason;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KvWritesTest {
  private static final String NOBODY = "8b2e5c7a-1111-2222-3333-444455556666";

  private final TestServer node = new TestServer();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "nosuch| raft apply failed: failed session lookup: index error: UUID must be 36 characters",
        "''| raft apply failed: missing session",
        NOBODY + "| raft apply failed: invalid session \"" + NOBODY + "\"",
      })
  void refusesToLockWithoutASession(String session, String message) {
    assertRefused(
        node.write(new KvCommand.Lock(Key.of("a"), Bytes.EMPTY, 0, session)),
        ErrorKind.REFUSED,
        message);
  }

  @Test
  void returnsFalseWhenAnotherSessionUnlocks() {
    assertThat(node.unlock("a", NOBODY)).isFalse();
    assertThat(node.unlock("a", "nosuch")).isFalse();
    assertRefused(
        node.write(new KvCommand.Unlock(Key.of("a"), Bytes.EMPTY, 0, "")),
        ErrorKind.REFUSED,
        "raft apply failed: missing session");
  }

  @ParameterizedTest
  @CsvSource({"STORAGE, STORAGE", "OVERLOADED, OVERLOADED", "UNKNOWN, UNKNOWN_OUTCOME"})
  void reportsWhyTheLogRefused(Reason reason, ErrorKind kind) {
    node.log.failWith(reason);
    assertThat(put())
        .failsWithin(0, SECONDS)
        .withThrowableThat()
        .havingCause()
        .isInstanceOfSatisfying(
            ApiException.class, refused -> assertThat(refused.kind()).isEqualTo(kind));
  }

  @Test
  void leavesTheWaitForALeaderToTheCaller() {
    node.log.lead(false);

    assertRefused(put(), ErrorKind.NO_LEADER, "No cluster leader");
  }

  private CompletableFuture<Boolean> put() {
    return node.write(new KvCommand.Set(Key.of("a"), Bytes.utf8("1"), 0));
  }

  private static void assertRefused(
      CompletableFuture<Boolean> write, ErrorKind kind, String message) {
    assertThat(write)
        .failsWithin(0, SECONDS)
        .withThrowableThat()
        .havingCause()
        .withMessage(message)
        .isInstanceOfSatisfying(
            ApiException.class, refused -> assertThat(refused.kind()).isEqualTo(kind));
  }
}
