package org.consulkv.dns.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.consulkv.dns.TestCatalog;
import org.consulkv.state.catalog.Service;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Type;

class ServerAnswersTest {
  private final TestCatalog catalog = new TestCatalog();

  @Test
  void listsReadReplicasOnlyWithoutAVoter() {
    catalog.node("far", "10.1.0.1");
    for (String service : List.of("consul", "web")) {
      catalog.instance("node1", service, 8300);
      catalog.instance(
          Service.of("far", service, service, 8300).toBuilder()
              .meta(Map.of("read_replica", "true"))
              .build());
    }

    assertThat(catalog.ask("CONSUL.service.consul", Type.A))
        .singleElement()
        .asString()
        .endsWith("127.0.0.1");
    assertThat(catalog.ask("consul", Type.NS)).isNotEmpty().noneMatch(it -> it.contains("far"));
    assertThat(catalog.ask("web.service.consul", Type.A)).hasSize(2);

    catalog.nodeCheck("node1", "critical");
    assertThat(catalog.ask("consul.service.consul", Type.A))
        .singleElement()
        .asString()
        .endsWith("10.1.0.1");
  }
}
