package org.consulkv.node.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.consulkv.checks.CheckDefinition;
import org.consulkv.checks.CheckSettings.Origin;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.server.json.JsonDocument;
import org.consulkv.state.catalog.MeshSettings;
import org.consulkv.state.catalog.Proxy;
import org.consulkv.state.catalog.Service;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Test;

/// Every component of a service and of a check's definition survives a restart.
class SavedJsonTest {
  @Test
  void savesEveryComponentOfAService() throws SyntaxException {
    for (var variant : RecordVariants.variants(Service.class).entrySet()) {
      Service service = withDocuments(variant.getValue()).withIndexes(0, 0);
      var saved = new LocalService(service, "token", Origin.REMOTE, true);

      assertThat(SavedJson.service(SavedJson.service(saved), service.node()))
          .as(variant.getKey())
          .contains(saved);
    }
  }

  /// Some texts of a proxy have to be JSON.
  private static Service withDocuments(Service service) {
    Proxy proxy = service.mesh().proxy();
    Proxy valid =
        proxy.toBuilder()
            .config(document(proxy.config()))
            .expose("{\"Checks\":true}")
            .upstreams(
                proxy.upstreams().stream()
                    .map(it -> it.with(document(it.config()), it.meshGateway()))
                    .toList())
            .build();
    return service.withMesh(new MeshSettings(service.mesh().connectNative(), valid));
  }

  private static String document(String text) {
    return JsonDocument.of(Map.of("a", text));
  }

  @Test
  void savesEveryComponentOfACheck() throws SyntaxException {
    for (var variant : RecordVariants.variants(CheckDefinition.class).entrySet()) {
      LocalCheck saved = LocalCheck.of("n", variant.getValue(), null, false, Origin.REMOTE);

      assertThat(SavedJson.check(SavedJson.check(saved), "n").map(LocalCheck::definition))
          .as(variant.getKey())
          .contains(variant.getValue());
    }
  }
}
