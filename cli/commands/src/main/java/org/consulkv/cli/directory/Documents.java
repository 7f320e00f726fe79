package org.consulkv.cli.directory;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.consulkv.directory.RelativeNames;

/// Assigns the documents of one file to folders. Those for a profile go to `NAME,PROFILE`, where
/// Spring Cloud Consul looks for them.
///
/// Threading: confined to one thread.
final class Documents {
  static final char PROFILE_SEPARATOR = ',';
  private static final int MAX_FOLDERS = 1000;

  private final SpringProfiles profiles = new SpringProfiles();
  private final Consumer<String> warnings;
  private int mergedEntries;

  /// @param warnings receives `LINE: TEXT`
  Documents(Consumer<String> warnings) {
    this.warnings = warnings;
  }

  /// Returns the content of each folder.
  ///
  /// @param stem see [Format#stem]
  Map<String, Node> byFolder(String stem, Format format, List<Node> documents) {
    if (documents.size() == 1) {
      Node only = documents.getFirst();
      List<String> names = profiles.of(only);
      if (!names.isEmpty() && names.stream().noneMatch(stem::endsWith)) {
        warnings.accept(
            only.line()
                + ": the only document is for a profile, but goes to the folder of the file; name"
                + " the file NAME,PROFILE to separate it");
      }
      return Map.of(stem, only);
    }
    Map<String, List<Node>> groups = new LinkedHashMap<>();
    for (Node document : documents) {
      List<String> names = profiles.of(document);
      if (names.isEmpty()) {
        groups.computeIfAbsent(stem, _ -> new ArrayList<>()).add(document);
      }
      for (String name : names) {
        String folder = stem + PROFILE_SEPARATOR + RelativeNames.escape(name);
        groups.computeIfAbsent(folder, _ -> new ArrayList<>()).add(document);
        if (groups.size() > MAX_FOLDERS) {
          throw new MalformedFile(document.line(), "more than " + MAX_FOLDERS + " profiles");
        }
      }
    }
    Map<String, Node> folders = new LinkedHashMap<>();
    groups.forEach((folder, group) -> {
      boolean independent =
          format == Format.YAML
              && group.size() > 1
              && !group.stream().allMatch(Documents::isSettings);
      folders.put(folder, independent ? numbered(group) : merge(group, folder.equals(stem), 0));
    });
    return Collections.unmodifiableMap(folders);
  }

  /// Objects of Kubernetes are mappings too, but do not override each other.
  private static boolean isSettings(Node document) {
    return document instanceof Node.Branch mapping
        && !mapping.isList()
        && !mapping.children().keySet().containsAll(List.of("apiVersion", "kind"));
  }

  private static Node numbered(List<Node> documents) {
    Map<String, Node> children = new LinkedHashMap<>();
    documents.forEach(document -> children.put(Integer.toString(children.size()), document));
    return new Node.Branch(1, true, children);
  }

  /// Joins mappings. Any other value, also a list, replaces the earlier ones.
  private Node merge(List<Node> versions, boolean warns, int depth) {
    Node last = versions.getLast();
    if (versions.size() == 1) {
      return last;
    }
    if (depth > Node.MAX_DEPTH) {
      throw MalformedFile.tooDeep(last.line());
    }
    Map<String, List<Node>> byName = new LinkedHashMap<>();
    boolean hasMapping =
        versions.stream().anyMatch(it -> it instanceof Node.Branch branch && !branch.isList());
    Node later = last;
    for (Node version : versions.reversed()) {
      if (version instanceof Node.Scalar scalar && scalar.text().isEmpty() && hasMapping) {
        continue; // "server:" with nothing below it removes nothing
      }
      if (!(version instanceof Node.Branch mapping) || mapping.isList()) {
        if (warns) {
          warnings.accept(later.line() + ": replaces a value of an earlier document");
        }
        break;
      }
      later = mapping;
      mergedEntries += mapping.children().size();
      if (mergedEntries > Contents.MAX_ENTRIES) {
        throw new MalformedFile(mapping.line(), Contents.TOO_MANY);
      }
      mapping
          .children()
          .forEach(
              (name, child) -> byName.computeIfAbsent(name, _ -> new ArrayList<>()).add(child));
    }
    Map<String, Node> children = new LinkedHashMap<>();
    byName.forEach(
        (name, latestFirst) -> children.put(name, merge(latestFirst.reversed(), warns, depth + 1)));
    return children.isEmpty() ? last : new Node.Branch(last.line(), false, children);
  }
}
