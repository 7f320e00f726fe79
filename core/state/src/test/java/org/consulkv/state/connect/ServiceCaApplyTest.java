package org.consulkv.state.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.TestStore;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.radix.WatchSet;
import org.junit.jupiter.api.Test;

class ServiceCaApplyTest {
  private final TestStore driver = new TestStore();

  @Test
  void replacesOnlyTheAuthorityThatTheProposerHasSeen() {
    driver.apply(new ServiceCaCommand.Replace(ca("first", 0, 0)));
    long created = driver.index();

    assertThat(driver.apply(new ServiceCaCommand.Replace(ca("rival", 0, 0))))
        .isEqualTo(new ServiceCaOutcome.StaleIndex());
    driver.apply(new ServiceCaCommand.Replace(ca("second", 0, created)));
    assertThat(ServiceCaTable.get(driver.store.snapshot(), WatchSet.NONE).value())
        .contains(ca("second", created, driver.index()));
  }

  @Test
  void hasNeitherKeyNorConfigurationInItsPublicPart() {
    ServiceCa shown = ca("domain", 0, 0).publicPart();

    assertThat(shown.signer().privateKey()).isEqualTo(Bytes.EMPTY);
    assertThat(shown.config()).isEqualTo(ConfigValue.Fields.NONE);
    assertThat(shown.activeRoot()).isEqualTo("root");
  }

  private static ServiceCa ca(String trustDomain, long createIndex, long modifyIndex) {
    return new ServiceCa(
        trustDomain,
        ConfigValue.Fields.NONE.with("LeafCertTTL", new ConfigValue.Text("1h")),
        List.of(new ServiceCa.Root("root", 0)),
        new ServiceCa.Signer("root", List.of(), Bytes.utf8("key"), ""),
        createIndex,
        modifyIndex);
  }
}
