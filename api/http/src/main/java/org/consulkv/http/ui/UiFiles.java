package org.consulkv.http.ui;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consulkv.config.api.UiConfig;
import org.consulkv.http.listener.Exchange;
import org.consulkv.http.listener.RequestHandler;
import org.consulkv.http.listener.Response;
import org.consulkv.http.route.Headers;
import org.consulkv.limits.memory.OutputBudget;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves the files of the web interface: the built-in one, or that in `ui_config.dir`. Nothing is
/// loaded before the first request.
///
/// Threading: thread-safe. Files are read on virtual threads.
public final class UiFiles {
  private static final Logger LOG = LoggerFactory.getLogger(UiFiles.class);

  private final BuiltInFiles builtIn;
  private final String directory;

  public UiFiles(UiConfig config, String datacenter, boolean aclEnabled) {
    builtIn = new BuiltInFiles(config, datacenter, aclEnabled);
    directory = config.dir();
  }

  /// @param name the clean path of the request, after the content path
  /// @param ifNoneMatch the request's header of that name; empty if it is missing
  public RequestHandler open(String method, String name, String ifNoneMatch) {
    return new RequestHandler() {
      @Override
      public long bodyLimit() {
        return 0;
      }

      @Override
      public void handle(Exchange exchange) {
        Thread.startVirtualThread(() -> exchange.send(respond(method, name, ifNoneMatch)));
      }
    };
  }

  Response respond(String method, String name, String ifNoneMatch) {
    if (!method.equals("GET") && !method.equals("HEAD")) {
      return Response.text(405, "method " + method + " not allowed")
          .header(Headers.ALLOW, "GET,HEAD");
    }
    try {
      Optional<Response> found =
          directory.isEmpty()
              ? builtIn.respond(name, ifNoneMatch)
              : fromDirectory(name, ifNoneMatch);
      return found.orElseGet(() -> Response.text(404, "404 page not found"));
    } catch (InvalidPathException e) {
      return Response.text(400, "invalid file name");
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.toString()).log("failed to read a web interface file");
      return Response.text(500, "failed to read the file; see the agent's log");
    }
  }

  /// Paths without a file get the start page, because single-page applications use them as routes.
  private Optional<Response> fromDirectory(String name, String ifNoneMatch) throws IOException {
    Path root = Path.of(directory).toAbsolutePath().normalize();
    Path requested = root.resolve(name).normalize();
    if (!requested.startsWith(root)) {
      return Optional.empty();
    }
    for (Path file :
        List.of(requested, requested.resolve("index.html"), root.resolve("index.html"))) {
      if (Files.isRegularFile(file)) {
        String version = Files.getLastModifiedTime(file).toMillis() + "-" + Files.size(file);
        return Optional.of(
            FileResponses.of(
                file.toString(),
                version,
                ifNoneMatch,
                reply -> reply.longBody(out -> Files.copy(file, out), OutputBudget.Shared.NONE)));
      }
    }
    return Optional.empty();
  }
}
