package org.consulkv.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.consulkv.testkit.machine.FreePort;
import org.consulkv.testkit.machine.Programs;
import org.consulkv.testkit.tier.ProgramTier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@ProgramTier
class TraefikTest {
  private final Integration consul;
  private final int port = FreePort.next();
  private final HttpServer backend =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);

  TraefikTest(@TempDir Path directory) throws IOException {
    consul = new Integration(directory);
    backend.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(204, -1);
          exchange.close();
        });
    backend.start();
  }

  @AfterEach
  void close() throws IOException {
    backend.stop(0);
    consul.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "requireConsistent = true",
        "stale = true\ncache = true\nrefreshInterval = \"1s\""
      })
  void routesToTheHealthyInstancesOfTheCatalog(String options) throws IOException {
    start(options);
    awaitStatus("/web", 404);

    consul.manage(
        "PUT",
        "agent/service/register",
        """
        {'Name':'web','Address':'127.0.0.1','Port':%d,'Check':{'TTL':'1h','Status':'passing'},
         'Tags':['traefik.enable=true','traefik.http.routers.web.rule=Path(`/web`)']}
        """
            .formatted(backend.getAddress().getPort()));
    awaitStatus("/web", 204);
    consul.manage("PUT", "agent/check/fail/service:web", "");
    awaitStatus("/web", 404);
    consul.manage("PUT", "agent/check/pass/service:web", "");
    awaitStatus("/web", 204);
    consul.manage("PUT", "agent/service/deregister/web", "");
    awaitStatus("/web", 404);
  }

  @Test
  void followsTheRoutesInKeys() throws IOException {
    String url = "http://127.0.0.1:" + backend.getAddress().getPort();
    consul.manage("PUT", "kv/traefik/http/services/shop/loadbalancer/servers/0/url", url);
    consul.manage("PUT", "kv/traefik/http/routers/shop/service", "shop");
    consul.manage("PUT", "kv/traefik/http/routers/shop/rule", "Path(`/old`)");
    start("");
    awaitStatus("/old", 204);

    consul.manage("PUT", "kv/traefik/http/routers/shop/rule", "Path(`/new`)");
    awaitStatus("/new", 204);
    awaitStatus("/old", 404);
    consul.manage("DELETE", "kv/traefik/http/routers/?recurse", "");
    awaitStatus("/new", 404);
  }

  private void start(String catalogOptions) throws IOException {
    String settings =
        """
        [global]
        checkNewVersion = false
        [entryPoints.web]
        address = "127.0.0.1:%d"
        """
            .formatted(port);
    String documented =
        consul.documented("traefik.toml").replace("SECRET", consul.token("traefik"));
    String catalog = "[providers.consulCatalog]\n";
    assertThat(documented).contains(catalog);
    Path file =
        consul.write(
            "traefik.toml",
            documented.replace(catalog, catalog + catalogOptions + "\n") + settings);
    consul.start("", Programs.executable("traefik"), "--configFile=" + file);
  }

  private void awaitStatus(String path, int status) {
    consul.await(
        "status " + status + " for " + path,
        () -> consul.send("GET", port, path, "", ""),
        it -> it.startsWith(status + " "));
  }
}
