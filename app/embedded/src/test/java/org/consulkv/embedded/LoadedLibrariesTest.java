package org.consulkv.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.consulkv.testkit.tier.ProcessTier;
import org.junit.jupiter.api.Test;

@ProcessTier
class LoadedLibrariesTest {
  /// The JVM verifies the signed jars of Bouncy Castle when it loads their first class.
  @Test
  void anAgentWithAccessControlStartsWithoutLoadingNimbusOrBouncyCastle() throws Exception {
    List<URL> urls = new ArrayList<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    try (var loader =
        new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(loader);
      loader.loadClass(SecuredAgent.class.getName()).getMethod("startAndStop").invoke(null);

      assertThat(Stream.of(loader.getDefinedPackages()).map(Package::getName))
          .contains("org.consulkv.server.security.acl", "org.consulkv.login.server")
          .noneMatch(name -> name.startsWith("com.nimbusds"))
          .noneMatch(name -> name.startsWith("org.bouncycastle"));
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  public static final class SecuredAgent {
    private SecuredAgent() {}

    /// Routes are built at their first use, so this also sends a request for the ACL API.
    public static void startAndStop() throws IOException {
      String config = "acl { enabled = true tokens { initial_management = \"root\" } }";
      try (EmbeddedAgent agent = EmbeddedAgent.builder().config(config).start();
          InputStream body =
              agent.address().resolve("/v1/acl/auth-methods?token=root").toURL().openStream()) {
        assertThat(body).hasContent("[]");
      }
    }
  }
}
