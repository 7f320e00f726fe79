package org.consulkv.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import org.junit.jupiter.api.Test;

class ShardTest {
  @Test
  void everyCaseIsInExactlyOneShard() {
    List<String> cases = List.of("a", "b", "c", "d");

    assertThat(new Shard(1, 3).of(cases)).containsExactly("a", "d");
    assertThat(new Shard(2, 3).of(cases)).containsExactly("b");
    assertThat(new Shard(3, 3).of(cases)).containsExactly("c");
  }

  @Test
  void refusesANumberThatWouldSelectNothing() {
    assertThatIllegalArgumentException().isThrownBy(() -> new Shard(0, 3));
    assertThatIllegalArgumentException().isThrownBy(() -> new Shard(4, 3));
  }
}
