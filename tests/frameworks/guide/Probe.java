package example;

import java.lang.module.ModuleFinder;
import java.lang.module.ModuleReference;
import java.nio.file.Path;
import java.util.Set;
import org.consulkv.client.ConsulClient;
import org.consulkv.embedded.EmbeddedAgent;

/// Fails unless the agent is complete on the module path `lib`.
public class Probe {
  private static final Set<String> ANNOTATIONS =
      Set.of("org.jspecify", "com.google.errorprone.annotations");

  public static void main(String[] args) {
    for (ModuleReference module : ModuleFinder.of(Path.of("lib")).findAll()) {
      String name = module.descriptor().name();
      require(!name.startsWith("consul.kv"), name + " has the name of its file");
      require(
          ANNOTATIONS.contains(name) || ModuleLayer.boot().findModule(name).isPresent(),
          "app/embedded/module-info.java must require " + name);
    }
    try (var agent = EmbeddedAgent.start();
        var consul = ConsulClient.of(agent.address())) {
      require(consul.request("GET", "/ui/", "").contains("<html"), "the UI is missing");
      require(consul.request("GET", "/v1/agent/metrics", "").contains("Gauges"), "no metrics");
      consul.identity("web").certificate();
    }
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new AssertionError(problem);
    }
  }
}
