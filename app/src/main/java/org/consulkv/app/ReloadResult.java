package org.consulkv.app;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Returns the result of a reload to the sender of SIGHUP, which has no token for the API.
///
/// The sender replaces the file in `CONSUL_RELOAD_RESULT_FILE` by an empty one, sends the signal,
/// and waits for content: `ok`, or the error. The agent opens the file before it reads the
/// configuration, so an earlier reload that is still running cannot answer a later request.
///
/// Threading: confined to the thread of one reload.
final class ReloadResult {
  static final String OK = "ok";

  private static final Logger LOG = LoggerFactory.getLogger("agent");

  private final OutputStream file;

  private ReloadResult(OutputStream file) {
    this.file = file;
  }

  /// Opens the file of the request, if there is one. [#finish] must follow.
  static ReloadResult open(Map<String, String> environment) {
    String name = environment.getOrDefault("CONSUL_RELOAD_RESULT_FILE", "");
    try {
      if (!name.isEmpty()) {
        return new ReloadResult(Files.newOutputStream(Path.of(name), StandardOpenOption.WRITE));
      }
    } catch (NoSuchFileException _) {
      LOG.debug("nobody waits for the result of this reload");
    } catch (IOException e) {
      warn(e);
    }
    return new ReloadResult(OutputStream.nullOutputStream());
  }

  /// @param result [#OK], or the error
  void finish(String result) {
    try (file) {
      file.write((result + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      warn(e);
    }
  }

  private static void warn(IOException e) {
    LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to write the result of a reload");
  }
}
