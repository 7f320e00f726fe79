package org.consulkv.spring;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.boot.context.properties.bind.BindableRuntimeHintsRegistrar;

/// Declares the reflection that Spring AOT cannot derive from the beans.
final class NativeImageHints implements RuntimeHintsRegistrar {
  /// Without a hint, a native image reports these classes as missing, although it has them.
  private static final List<String> LOOKED_UP_BY_NAME =
      List.of(
          HealthGroups.ENDPOINT,
          SpringCloudConsulProperties.CONFIG,
          SpringCloudConsulProperties.CORE,
          SpringCloudConsulProperties.DISCOVERY,
          "org.springframework.http.HttpStatusCode",
          "org.springframework.web.client.RestClient",
          "org.springframework.web.client.RestTemplate",
          "org.springframework.web.reactive.DispatcherHandler",
          "org.springframework.web.servlet.function.ServerResponse");

  @Override
  public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
    // The import binds the properties also if the starter is disabled, and they are no bean.
    BindableRuntimeHintsRegistrar.forTypes(ConsulKvProperties.class).registerHints(hints);
    for (String type : LOOKED_UP_BY_NAME) {
      hints.reflection().registerTypeIfPresent(loader, type);
    }
  }
}
