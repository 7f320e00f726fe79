package org.consulkv.autojoin;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.consulkv.base.file.TextFiles;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.schema.CoreSchema;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/// The cluster and the user of the current context in kubeconfig files.
///
/// @see "kubernetes.io/docs/reference/config-api/kubeconfig.v1"
record Kubeconfig(Section cluster, Section user) {
  /// A part of a file, whose paths are relative to the directory of that file.
  record Section(JsonNode values, Path file) {
    String text(String key) {
      return values.path(key).asString("");
    }

    /// Returns the decoded value of `KEY-data`, or else the content of the file that `KEY` names.
    Optional<String> content(String key) throws IOException {
      if (!text(key + "-data").isEmpty()) {
        try {
          return Optional.of(
              new String(Base64.getMimeDecoder().decode(text(key + "-data")), UTF_8));
        } catch (IllegalArgumentException e) {
          throw new IOException(file + ": " + key + "-data is not Base64", e);
        }
      }
      return text(key).isEmpty()
          ? Optional.empty()
          : Optional.of(TextFiles.read(file.resolveSibling(text(key))));
    }
  }

  /// @param files at least one; the first that defines something wins
  static Kubeconfig read(List<Path> files) throws IOException {
    List<Section> all = new ArrayList<>();
    for (Path file : files) {
      all.add(new Section(yaml(file), file.toAbsolutePath()));
    }
    String current =
        all.stream()
            .map(file -> file.text("current-context"))
            .filter(name -> !name.isEmpty())
            .findFirst()
            .orElseThrow(() -> new IOException(files.getFirst() + ": current-context is not set"));
    Section context = named(all, "context", current);
    return new Kubeconfig(
        named(all, "cluster", context.text("cluster")),
        context.text("user").isEmpty()
            ? new Section(context.values().path("user"), context.file())
            : named(all, "user", context.text("user")));
  }

  private static Section named(List<Section> files, String kind, String name) throws IOException {
    for (Section file : files) {
      for (JsonNode entry : file.values().path(kind + "s")) {
        if (entry.path("name").asString("").equals(name)) {
          return new Section(entry.path(kind), file.file());
        }
      }
    }
    throw new IOException(files.getFirst().file() + ": no " + kind + " named \"" + name + "\"");
  }

  private static JsonNode yaml(Path file) throws IOException {
    String text = TextFiles.read(file);
    if (text.stripLeading().startsWith("{\n\t")) {
      return PlatformRequest.json(text); // YAML allows no tabs there
    }
    try {
      Load load = new Load(LoadSettings.builder().setSchema(new CoreSchema()).build());
      return new ObjectMapper().valueToTree(load.loadFromString(text));
    } catch (YamlEngineException | JacksonException | IllegalArgumentException e) {
      // The parser's message quotes the file, which contains credentials.
      throw new IOException(file + " is not valid YAML", e);
    }
  }
}
