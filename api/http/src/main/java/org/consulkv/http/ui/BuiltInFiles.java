package org.consulkv.http.ui;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.base.digest.Sha256;
import org.consulkv.base.release.Release;
import org.consulkv.config.api.UiConfig;
import org.consulkv.http.listener.Response;
import org.consulkv.http.listener.SharedBody;

/// The files of the module `ui`. Paths below `assets/` are files, all others get the start page.
///
/// Threading: thread-safe. Methods block while they read from the class path.
final class BuiltInFiles {
  private static final String RESOURCES = "org/consulkv/ui/";
  private static final String PAGE = "index.html";
  private static final String IMPORT_MAP = "<script type=\"importmap\">";

  private final String contentPath;
  private final String serviceDashboard;
  private final String datacenter;
  private final boolean aclEnabled;

  /// Only files that exist are added, which bounds it.
  private final Map<String, Asset> assets = new ConcurrentHashMap<>();

  private record Asset(SharedBody body, String hash) {}

  BuiltInFiles(UiConfig config, String datacenter, boolean aclEnabled) {
    this.contentPath = config.contentPath();
    this.serviceDashboard = config.dashboards().getOrDefault("service", "");
    this.datacenter = datacenter;
    this.aclEnabled = aclEnabled;
  }

  /// Empty if there is no such file.
  Optional<Response> respond(String name, String ifNoneMatch) throws IOException {
    if (!name.startsWith("assets/")) {
      return read(PAGE).map(template -> page(new String(template, UTF_8), name, ifNoneMatch));
    }
    if (!assets.containsKey(name) && isFileName(name)) {
      read(name)
          .ifPresent(bytes -> assets.put(name, new Asset(new SharedBody(bytes), hash(bytes))));
    }
    return Optional.ofNullable(assets.get(name))
        .map(asset ->
            FileResponses.of(name, asset.hash(), ifNoneMatch, reply -> reply.body(asset.body()))
                .headerLines(securityHeaders("'self'")));
  }

  private static boolean isFileName(String name) {
    return name.matches("[\\w/-]+(\\.\\w+){1,2}");
  }

  /// All addresses in the page are relative, so that it works behind a proxy with a path prefix.
  private Response page(String template, String name, String ifNoneMatch) {
    byte[] page =
        template
            .replace("{{base}}", pathToRoot(name))
            .replace("{{api}}", pathToRoot(contentPath.substring(1)) + "v1/")
            .replace("{{release}}", URLEncoder.encode(Release.current().number(), UTF_8))
            .replace("{{commit}}", URLEncoder.encode(Release.current().commit(), UTF_8))
            .replace(
                "{{dashboard}}", URLEncoder.encode(serviceDashboard, UTF_8).replace("+", "%20"))
            .replace("{{acl}}", String.valueOf(aclEnabled))
            .replace("{{datacenter}}", URLEncoder.encode(datacenter, UTF_8))
            .getBytes(UTF_8);
    int start = template.indexOf(IMPORT_MAP) + IMPORT_MAP.length();
    String importMap = template.substring(start, template.indexOf("</script>", start));
    return FileResponses.of(PAGE, hash(page), ifNoneMatch, reply -> reply.body(page))
        .headerLines(securityHeaders("'self' 'sha256-" + hash(importMap.getBytes(UTF_8)) + "'"));
  }

  private static byte[] securityHeaders(String scriptSources) {
    String policy =
        "default-src 'none'; script-src "
            + scriptSources
            + "; style-src 'self'; img-src 'self'; connect-src 'self'; worker-src 'self'"
            + "; base-uri 'self'; form-action 'none'; frame-ancestors 'none'";
    return ("Content-Security-Policy: " + policy + "\r\nReferrer-Policy: no-referrer\r\n")
        .getBytes(UTF_8);
  }

  private static String pathToRoot(String relativePath) {
    return "./" + "../".repeat((int) relativePath.chars().filter(c -> c == '/').count());
  }

  private static Optional<byte[]> read(String name) throws IOException {
    // The files are in another jar. On the module path, a class would search only its own.
    ClassLoader loader = BuiltInFiles.class.getClassLoader();
    try (InputStream in = loader.getResourceAsStream(RESOURCES + name)) {
      return in == null ? Optional.empty() : Optional.of(in.readAllBytes());
    }
  }

  private static String hash(byte[] content) {
    return Base64.getEncoder().encodeToString(Sha256.of(content));
  }
}
