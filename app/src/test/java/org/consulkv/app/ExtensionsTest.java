package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.StreamSupport;
import org.consulkv.cli.CommandExtension;
import org.consulkv.runtime.Extension;
import org.junit.jupiter.api.Test;

class ExtensionsTest {
  @Test
  void theTestsOfAllRoutesSeeAllExtensions() {
    assertThat(classes(ServiceLoader.load(Extension.class)))
        .isEqualTo(classes(Extensions.ofAgent()));
  }

  @Test
  void theTestsOfAllCommandsSeeAllExtensions() {
    assertThat(classes(ServiceLoader.load(CommandExtension.class)))
        .isEqualTo(classes(Extensions.ofCommandLine()));
  }

  private static List<String> classes(Iterable<?> objects) {
    return StreamSupport.stream(objects.spliterator(), false)
        .map(it -> it.getClass().getName())
        .toList();
  }
}
