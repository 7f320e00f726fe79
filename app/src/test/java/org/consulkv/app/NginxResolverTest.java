package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consulkv.testkit.machine.Await;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// nginx asks for the A and AAAA records of each name, and rejects a response with the other type.
@Timeout(120)
@ProgramTier
class NginxResolverTest {
  private final int port = FreePort.next();

  /// Proxies `/NAME` to its own path `/` on the host `NAME`.
  private String config(int dnsPort) {
    return """
    daemon off;
    master_process off;
    pid nginx.pid;
    error_log stderr;
    events {}
    http {
      access_log off;
      client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .;
      uwsgi_temp_path .; scgi_temp_path .;
      resolver 127.0.0.1:%d;
      resolver_timeout 10s;
      server {
        listen 127.0.0.1:%d;
        location = / { return 200; }
        location ~ ^/(.+)$ { proxy_pass http://$1:$server_port/; }
      }
    }
    """
        .formatted(dnsPort, port);
  }

  @Test
  void resolvesEveryKindOfTarget(@TempDir Path folder) throws Exception {
    try (var recursor = new FixedAddressDnsServer("127.0.0.1");
        var agent = new TestAgent("recursors = [\"" + recursor.address() + "\"]");
        var client = HttpClient.newHttpClient()) {
      agent.awaitRegistered();
      for (int i = 0; i < 12; i++) {
        agent.put(
            "/v1/catalog/register",
            """
            {"Node":"n%d","Address":"alias%d.example.com","Service":{"Service":"web"}}
            """
                .formatted(i, i));
      }
      Files.writeString(folder.resolve("nginx.conf"), config(agent.dnsPort));
      Path log = folder.resolve("nginx.log");
      Process nginx =
          new ProcessBuilder(
                  Programs.executable("nginx"),
                  "-p",
                  folder.toString(),
                  "-e",
                  "stderr",
                  "-c",
                  "nginx.conf")
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      try {
        Await.until(() -> Files.exists(folder.resolve("nginx.pid")));
        for (String name :
            List.of("7f000001.addr.dc1", "node1.node.dc1", "n0.node", "web.service")) {
          int status = status(client, name + ".consul");
          assertThat(status).as("%s: %s", name, Files.readString(log)).isEqualTo(200);
        }
        assertThat(log).isEmptyFile();
      } finally {
        nginx.destroy();
        assertThat(nginx.waitFor(20, TimeUnit.SECONDS)).isTrue();
      }
    }
  }

  private int status(HttpClient client, String host) throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + port + "/" + host);
    return client.send(HttpRequest.newBuilder(uri).build(), BodyHandlers.discarding()).statusCode();
  }
}
