package org.consulkv.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consulkv.http.listener.RawClient;
import org.consulkv.http.listener.RawClient.Answer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UiFilesTest {
  @Test
  void linksAssetsAndTheApiRelativeToTheRequestedPath() throws IOException {
    try (RunningApi api = new RunningApi("ui_content_path = \"/a/b/\"");
        RawClient client = api.client()) {
      Answer page = client.get("/a/b/dc1/services").answer();
      assertThat(page.text()).contains("<base href=\"./../\"", "data-api=\"./../../v1/\"");
      assertThat(page.header("Content-Security-Policy"))
          .contains("default-src 'none'", "'sha256-")
          .doesNotContain("unsafe");
      assertThat(client.get("/a/b/assets/missing.js").answer().status()).isEqualTo(404);
      assertThat(client.get("/a/b/assets/core").answer().status()).isEqualTo(404);
      assertThat(client.put("/a/b/", "").answer().status()).isEqualTo(405);
    }
  }

  @Test
  void letsBrowsersRevalidateFilesAtEveryUse() throws IOException {
    try (RunningApi api = new RunningApi();
        RawClient client = api.client()) {
      Answer file = client.get("/ui/assets/main.js").answer();
      assertThat(file.header("Cache-Control")).isEqualTo("no-cache");
      String request = "GET /ui/assets/main.js HTTP/1.1\r\nHost: x\r\nIf-None-Match: ";
      assertThat(client.send(request + "W/\"older\"\r\n\r\n").answer().text())
          .isEqualTo(file.text());
      assertThat(client.send(request + file.header("ETag") + "\r\n\r\n").answer(false).status())
          .isEqualTo(304);
    }
  }

  @Test
  void servesADirectoryAndNothingOutsideIt(@TempDir Path parent) throws IOException {
    Path directory = Files.createDirectory(parent.resolve("ui"));
    Files.writeString(directory.resolve("index.html"), "start");
    Files.writeString(directory.resolve("a.css"), "styles");
    Path outside = Files.writeString(parent.resolve("outside"), "confidential");
    try (RunningApi api = new RunningApi("ui = false ui_dir = \"" + directory + "\"");
        RawClient client = api.client()) {
      assertThat(client.get("/ui/").answer().text()).isEqualTo("start");
      assertThat(client.get("/ui/dc1/services").answer().text()).isEqualTo("start");
      Answer styles = client.get("/ui/a.css").answer();
      assertThat(styles.text()).isEqualTo("styles");
      assertThat(styles.header("Content-Type")).startsWith("text/css");
      for (String name : List.of("../outside", "%2e%2e%2foutside", outside.toString())) {
        assertThat(client.get("/ui/" + name).answer().text()).doesNotContain("confidential");
      }
    }
  }
}
