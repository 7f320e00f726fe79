package org.consulkv.state.ca;

import static org.assertj.core.api.Assertions.assertThat;

import org.consulkv.base.binary.Bytes;
import org.consulkv.state.TestStore;
import org.junit.jupiter.api.Test;

class CaApplyTest {
  private final TestStore driver = new TestStore();

  @Test
  void replacesOnlyTheRootThatTheProposerHasSeen() {
    CaRoot first = replace("first", 0);

    assertThat(replace("rival", 0)).isEqualTo(first);
    CaRoot second = replace("second", first.modifyIndex());
    assertThat(second).isEqualTo(new CaRoot("second", Bytes.utf8("key"), 1, driver.index()));
    assertThat(CaTable.root(driver.store.snapshot())).contains(second);
  }

  private CaRoot replace(String certificate, long seenIndex) {
    var root = new CaRoot(certificate, Bytes.utf8("key"), 1, seenIndex);
    return ((CaOutcome.Current) driver.apply(new CaCommand.Replace(root))).root();
  }
}
