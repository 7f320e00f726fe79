package org.consulkv.consensus.replica;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AppliedBytesTest {
  private static final int MIB = 1 << 20;

  private final AppliedBytes bytes = new AppliedBytes();

  @Test
  void findsTheLastEntryThatIsFollowedByEnoughBytes() {
    for (int index = 1; index <= 100; index++) {
      bytes.add(index, MIB);
    }

    assertThat(bytes.total()).isEqualTo(100L * MIB);
    assertThat(bytes.indexBefore(10 * MIB)).isEqualTo(90);
    assertThat(bytes.indexBefore(100L * MIB)).isEqualTo(-1);
  }

  @Test
  void reachesBackAsFarAsTheLog() {
    for (int index = 1; index <= 5_000; index++) {
      bytes.add(index, MIB);
    }
    assertThat(bytes.indexBefore(4_000L * MIB)).isEqualTo(1_000);

    bytes.truncate(2_000);
    assertThat(bytes.indexBefore(4_000L * MIB)).isEqualTo(-1);
    assertThat(bytes.indexBefore(3_000L * MIB)).isEqualTo(2_000);
  }

  @Test
  void isAccurateToAMegabyteForSmallEntries() {
    for (int index = 1; index <= 100_000; index++) {
      bytes.add(index, 100);
    }

    assertThat(bytes.indexBefore(5 * MIB))
        .isBetween(100_000L - 6 * MIB / 100, 100_000L - 5 * MIB / 100);
  }
}
