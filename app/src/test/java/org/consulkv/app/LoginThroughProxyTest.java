package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Map;
import org.consulkv.testkit.tier.ProcessTier;
import org.consulkv.testkit.tls.FakeProxy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Needs a process, because the JDK reads its rules for proxies once.
@ProcessTier
class LoginThroughProxyTest {
  @TempDir Path folder;

  @Test
  void sendsThePasswordOfTheProxyWhenItAsksAws() throws Exception {
    try (var proxy = new FakeProxy()) {
      var login =
          new ProcessBuilder(
                  System.getProperty("java.home") + "/bin/java",
                  "-XX:TieredStopAtLevel=1",
                  "-cp",
                  System.getProperty("java.class.path"),
                  Main.class.getName(),
                  "login",
                  "-method=aws",
                  "-token-sink-file=" + folder.resolve("token"),
                  "-aws-auto-bearer-token",
                  "-aws-include-entity",
                  "-aws-sts-endpoint=https://sts.test:1",
                  "-aws-access-key-id=id",
                  "-aws-secret-access-key=secret")
              .redirectErrorStream(true)
              .redirectOutput(folder.resolve("log").toFile());
      login.environment().clear();
      login.environment().putAll(Map.of("HTTPS_PROXY", "http://user:word@" + proxy.address()));

      assertThat(login.start().waitFor()).isEqualTo(1); // the proxy refuses port 1
      assertThat(proxy.heads().getFirst())
          .startsWith("CONNECT sts.test:1 ")
          .contains("Proxy-Authorization: Basic dXNlcjp3b3Jk");
    }
  }
}
