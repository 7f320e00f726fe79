package org.consulkv.config.source;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.config.KeySchema;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.file.InvalidTextException;
import org.consulkv.base.file.TextFiles;
import org.consulkv.hcl.HclParser;
import org.consulkv.hcl.JsonSyntaxParser;
import org.consulkv.hcl.SyntaxException;
import org.consulkv.hcl.SyntaxNode;

/// Finds and reads configuration files. In a directory, these are its files with the extension
/// `.hcl` or `.json`, in lexical order; subdirectories are not searched.
public final class SourceFiles {
  /// A larger file is certainly no configuration.
  private static final long MAX_BYTES = 16 << 20;

  private final Optional<String> format;
  private final List<String> warnings;

  /// @param warnings the list to add warnings to
  public SourceFiles(Optional<String> format, List<String> warnings) {
    this.format = format;
    this.warnings = warnings;
    format.ifPresent(name -> {
      if (!name.equals("hcl") && !name.equals("json")) {
        throw new ConfigException("-config-format must be either 'hcl' or 'json'");
      }
    });
  }

  /// Reads a file, or all configuration files of a directory.
  public Settings read(KeySchema schema, Path path) {
    Settings settings = new Settings();
    for (Path file : files(path)) {
      settings.addAll(readFile(schema, file));
    }
    return settings;
  }

  /// @param name the source's name for error messages
  /// @param format `hcl` or `json`
  public static Settings parse(KeySchema schema, String name, String format, String text) {
    try {
      SyntaxNode.Fields tree =
          format.equals("json") ? JsonSyntaxParser.parse(text) : HclParser.parse(text);
      boolean showLines = text.strip().indexOf('\n') >= 0;
      return ConfigDecoder.decode(schema, name, showLines, tree);
    } catch (SyntaxException e) {
      throw ConfigException.unparsable(name, String.valueOf(e.getMessage()), e.hints());
    }
  }

  /// Returns a file, or the configuration files of a directory.
  public List<Path> files(Path path) {
    if (path.toString().isEmpty()) {
      throw new ConfigException(
          "the path of a configuration is empty: name a file or a directory, or \".\"");
    }
    if (!Files.exists(path)) {
      throw new ConfigException(
          String.format(
              Locale.ROOT,
              "config: Open failed on %s. open %s: no such file or directory",
              path,
              path));
    }
    if (!Files.isDirectory(path)) {
      if (formatOf(path).isEmpty()) {
        warnings.add(
            "skipping file "
                + path
                + ", extension must be .hcl or .json, or config format must be set");
        return List.of();
      }
      return List.of(path);
    }
    List<Path> found = new ArrayList<>();
    try (Stream<Path> entries = Files.list(path)) {
      entries
          .filter(file -> Files.isRegularFile(file) && formatOf(file).isPresent())
          .sorted()
          .forEach(found::add);
    } catch (IOException e) {
      throw new ConfigException(
          "config: Readdir failed on " + path + ". " + FileErrors.describe(e));
    }
    return Collections.unmodifiableList(found);
  }

  private Settings readFile(KeySchema schema, Path file) {
    try {
      if (Files.size(file) > MAX_BYTES) {
        throw new ConfigException("config: " + file + " is larger than " + MAX_BYTES + " bytes");
      }
      String text = TextFiles.read(file);
      if (text.isBlank()) {
        return new Settings();
      }
      return parse(schema, file.toString(), formatOf(file).orElse("hcl"), text);
    } catch (InvalidTextException e) {
      throw new ConfigException("config: " + e.getMessage());
    } catch (IOException e) {
      throw new ConfigException("config: Open failed on " + file + ". " + FileErrors.describe(e));
    }
  }

  private Optional<String> formatOf(Path file) {
    if (format.isPresent()) {
      return format;
    }
    String name = file.toString();
    if (name.endsWith(".json")) {
      return Optional.of("json");
    }
    return name.endsWith(".hcl") ? Optional.of("hcl") : Optional.empty();
  }
}
