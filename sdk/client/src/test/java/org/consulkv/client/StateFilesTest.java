package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A client finds the files that release 2.3 has written to its state directory.
class StateFilesTest {
  private static final String KEY = "a b/ż+~*:@";
  private static final String ENCODED = "a%20b/%C5%BC%2B%7E*%3A%40";
  private static final String ENTRY = "{\"Key\":\"k\",\"Value\":\"MQ==\",\"ModifyIndex\":7}";

  private final List<Object> seen = new CopyOnWriteArrayList<>();
  private Path directory;
  private HttpServer failing;
  private ConsulClient client;

  @BeforeEach
  void start(@TempDir Path temporary) throws IOException {
    directory = temporary;
    failing = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    failing.createContext(
        "/",
        exchange -> {
          boolean isProbe = exchange.getRequestURI().getPath().startsWith("/v1/kv-renew/");
          exchange.sendResponseHeaders(isProbe ? 405 : 500, -1);
          exchange.close();
        });
    failing.start();
    client =
        ConsulClient.builder(URI.create("http://127.0.0.1:" + failing.getAddress().getPort()))
            .datacenter("home")
            .stateDirectory(directory)
            .onError(_ -> {})
            .build();
  }

  @AfterEach
  void stop() {
    client.close();
    failing.stop(0);
  }

  @Test
  void findsKeys() throws Exception {
    for (String query : List.of("", "?recurse", "?passing", "?passing&recurse")) {
      save("/v1/kv/" + ENCODED + query, "[" + ENTRY + "]");
    }
    Kv kv = client.kv();
    kv.watch(KEY, entry -> seen.add(entry.orElseThrow().text()));
    kv.withConsistency(Consistency.STALE).watchPrefix(KEY, all -> seen.add(all.getFirst().text()));
    kv.passing().watch(KEY, entry -> seen.add(entry.orElseThrow().text()));
    kv.passing().watchPrefix(KEY, all -> seen.add(all.getFirst().text()));
    assertThat(seen).containsExactly("1", "1", "1", "1");
  }

  @Test
  void findsTheHealthOfAKey() throws Exception {
    save("/v1/kv-health/" + ENCODED, "[{\"Key\":\"k\",\"Status\":\"warning\"}]");
    client.kv().watchHealth(KEY, health -> seen.add(health.orElseThrow().status()));
    assertThat(seen).containsExactly(KvHealth.Status.WARNING);
  }

  @Test
  void findsSeveralPrefixes() throws Exception {
    save(
        "label/v1/kv/" + ENCODED + "?recurse /v1/kv/k?recurse",
        "{\"Results\":[{\"KV\":" + ENTRY + "}]}");
    KvSnapshot saved = client.kv().prefixes(List.of(KEY, "k")).saved("label").orElseThrow();
    assertThat(saved.entries()).extracting(KvEntry::text).containsExactly("1");
  }

  @Test
  void findsServices() throws Exception {
    String instances = "[{\"Service\":{\"Service\":\"w\",\"ID\":\"w1\",\"Address\":\"h\"}}]";
    save("/v1/health/service/w%2Fe~b:?passing&tag=z&tag=" + ENCODED + "&dc=e%20u", instances);
    save("/v1/health/service/web?passing", instances);
    save("/v1/catalog/services?dc=e%20u", "{\"w\":[]}");
    Services abroad = client.services().withDatacenter("e u");
    abroad.watch("w/e~b:", all -> seen.add(all.getFirst().id()), "z", KEY);
    client.services().watchCandidates("web", all -> seen.add(all.getFirst().id()));
    abroad.watchNames(seen::add);
    assertThat(seen).containsExactly("w1", "w1", List.of("w"));
  }

  private void save(String name, String body) throws Exception {
    String content = "7\n" + body;
    Files.writeString(
        directory.resolve(hash("{dc=home}" + name) + ".state"),
        hash(name + content) + "\n" + content);
  }

  private static String hash(String text) throws Exception {
    return HexFormat.of()
        .formatHex(MessageDigest.getInstance("SHA-256").digest(text.getBytes(UTF_8)));
  }
}
