package org.consulkv.differential;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.differential.Document.Style;
import org.consulkv.testkit.seed.Gen;

/// A generated way to configure an application: the settings of its import, its profiles, its files
/// and its environment. It has no model of precedence, because Spring Cloud Consul is the model.
///
/// Threading: confined to the thread of its test.
final class Layout {
  private static final List<String> PROFILES = List.of("dev", "prod", "eu-west");
  private static final Pattern IMPORT_LINE = Pattern.compile("spring\\.config\\.import: .*\n");

  /// Generated contents of the store.
  ///
  /// @param equivalent the same as `written`, unless that has deliberate differences. Then it has
  ///   the keys that must give Spring Cloud Consul the values that `written` gives the starter
  record Keys(
      Map<String, String> written, Map<String, String> equivalent, Set<Difference> differences) {}

  private final Gen gen;
  private final Map<String, String> arguments = new TreeMap<>();
  private final Map<String, String> environment = new TreeMap<>();
  private final Map<String, String> files = new TreeMap<>();
  private final List<String> active = new ArrayList<>();
  private final Set<String> contexts = new LinkedHashSet<>();
  private final String format;
  private final String separator;
  private final String dataKey;

  /// Half of the layouts avoid all deliberate differences, so both libraries read the same keys.
  private final boolean mayDiffer;

  Layout(Gen gen) {
    this.gen = gen;
    mayDiffer = gen.onceIn(2);
    List<String> unused = new ArrayList<>(PROFILES);
    for (int left = gen.below(4); left > 0; left--) {
      active.add(unused.remove(gen.below(unused.size())));
    }
    if (!active.isEmpty()) {
      set("spring.profiles.active", String.join(",", active));
    }
    format = gen.oneOf("key-value", "yaml", "properties", "files");
    if (!format.equals("key-value") || gen.onceIn(2)) {
      String constant = format.toUpperCase(Locale.ROOT).replace('-', '_');
      set("spring.cloud.consul.config.format", gen.oneOf(format, constant));
    }
    separator = option("profile-separator", ",", "-", "::", "/", "_");
    dataKey = option("data-key", "data", "settings.yml", "v1/data");
    addImport(gen.onceIn(6) ? listedFolders() : defaultFolders());
    addLocalValues();
  }

  Launch launch() {
    return new Launch(arguments, environment, files);
  }

  /// Returns the launch that must give Spring Cloud Consul the same values. Because of
  /// [Difference#LOCAL_FILES], an import moves to a file that overrides those of the profiles.
  Launch equivalentLaunch() {
    Map<String, String> moved = new TreeMap<>(files);
    Matcher importLine = IMPORT_LINE.matcher(files.getOrDefault("application.yml", ""));
    if (mayDiffer && importLine.find()) {
      moved.put(Launch.OVERRIDING_FILE, importLine.group());
      moved.put("application.yml", importLine.replaceFirst(""));
    }
    return new Launch(arguments, environment, moved);
  }

  private String defaultFolders() {
    String application = gen.oneOf("shop", "shop", "order_service", "shop.api");
    set("spring.application.name", application);
    String name = option("name", application, "store", "application");
    String shared = option("default-context", "application", "defaults");
    String prefixes =
        gen.onceIn(4)
            ? option("prefix", "config", "teams/blue")
            : option("prefixes", "config", "base,config", "teams/blue,base");
    for (String prefix : prefixes.split(",", -1)) {
      contexts.add(prefix + "/" + shared);
      contexts.add(prefix + "/" + name);
    }
    return "";
  }

  private String listedFolders() {
    set("spring.application.name", "shop");
    List<String> folders =
        List.of("teams/all", "config/shop", "extra").subList(0, 1 + gen.below(3));
    contexts.addAll(folders);
    return folders.stream().map(folder -> "/" + folder).collect(joining(";"));
  }

  /// The place of the import decides how Spring Boot orders its folders and the files.
  private void addImport(String folders) {
    String location = gen.oneOf("", "optional:") + Launch.IMPORT + folders;
    if (!active.isEmpty() && gen.onceIn(6)) {
      append("application-" + gen.oneOf(active) + ".yml", line("spring.config.import", location));
    } else {
      set("spring.config.import", location);
    }
  }

  private void addLocalValues() {
    append("application.yml", Document.generate(gen).yaml(Style.generate(gen)));
    boolean mayOverride =
        mayDiffer || !IMPORT_LINE.matcher(files.getOrDefault("application.yml", "")).find();
    if (mayOverride && gen.onceIn(4)) {
      String condition = line("spring.config.activate.on-profile", gen.oneOf(PROFILES));
      append(
          "application.yml",
          "---\n" + condition + Document.generate(gen).yaml(Style.generate(gen)));
    }
    for (String profile : List.of("default", "dev", "prod", "eu-west")) {
      if (mayOverride && gen.onceIn(2)) {
        append("application-" + profile + ".yml", Document.generate(gen).yaml(Style.generate(gen)));
      }
    }
    if (gen.onceIn(6)) {
      environment.put(gen.oneOf("PROBE_COLOR", "PROBE_HOSTS_0", "PROBE_CODES_404"), "variable");
    }
    if (gen.onceIn(8)) {
      arguments.put(gen.oneOf("probe.color", "probe.hosts", "probe.labels.team"), "argument");
    }
  }

  /// Returns the default of a setting of the import, or sets another value and returns that.
  private String option(String name, String standard, String... others) {
    if (!gen.onceIn(3)) {
      return standard;
    }
    String value = gen.oneOf(others);
    set("spring.cloud.consul.config." + name, value);
    return value;
  }

  private void set(String property, String value) {
    switch (gen.below(5)) {
      case 0 -> arguments.put(property, value);
      case 1 ->
          environment.put(
              property.toUpperCase(Locale.ROOT).replace('.', '_').replace("-", ""), value);
      default -> append("application.yml", line(property, value));
    }
  }

  private void append(String file, String text) {
    files.merge(file, text, String::concat);
  }

  private static String line(String property, String value) {
    return property + ": '" + value + "'\n";
  }

  /// Generates other keys with each call, also in folders that the application must not read.
  Keys keys() {
    Keys keys = new Keys(new TreeMap<>(), new TreeMap<>(), EnumSet.noneOf(Difference.class));
    for (String context : contexts) {
      fill(keys, context, "", 3);
      fill(keys, context + "ping", "", 1);
      for (String profile : List.of("default", "dev", "prod", "eu-west")) {
        fill(keys, context, profile, isActive(profile) ? 2 : 1);
      }
    }
    // Difference.NO_FILES
    String firstFile = contexts.iterator().next() + ".yml";
    if (format.equals("files") && !keys.written().containsKey(firstFile)) {
      addToBoth(keys, firstFile, "# no values");
    }
    return keys;
  }

  /// Writes the keys of one folder, in `quarters` of four calls.
  private void fill(Keys keys, String context, String profile, int quarters) {
    if (gen.below(4) >= quarters) {
      return;
    }
    String folder = profile.isEmpty() ? context : context + separator + profile;
    switch (format) {
      case "key-value" -> addValues(keys, folder + "/");
      case "files" -> {
        boolean hasHyphen = mayDiffer && !profile.isEmpty() && gen.onceIn(4);
        String written = hasHyphen ? context + "-" + profile : folder;
        if (!written.equals(folder)) {
          keys.differences().add(Difference.FILES_WITH_HYPHEN);
        }
        for (String extension : List.of(".yml", ".yaml", ".properties")) {
          if (gen.onceIn(2)) {
            addFile(keys, written + extension, folder + extension, extension.startsWith(".y"));
          }
        }
      }
      default -> {
        String key = folder + "/" + dataKey;
        addFile(keys, key, key, format.equals("yaml"));
        if (gen.onceIn(4)) {
          addToBoth(keys, folder + "/probe/color", "not-the-data-key");
        }
      }
    }
  }

  private void addValues(Keys keys, String folder) {
    boolean hasDots = gen.onceIn(4);
    Document.generate(gen)
        .flat(Style.generate(gen))
        .forEach((name, value) ->
            addToBoth(keys, folder + (hasDots ? name : name.replace('.', '/')), value));
    if (gen.onceIn(4)) {
      addToBoth(keys, folder + gen.oneOf("", "probe/", "probe/labels/"), "");
    }
  }

  private static void addToBoth(Keys keys, String key, String value) {
    keys.written().put(key, value);
    keys.equivalent().put(key, value);
  }

  private void addFile(Keys keys, String key, String equivalentKey, boolean isYaml) {
    Style style = Style.generate(gen);
    Document merged = Document.generate(gen);
    StringBuilder text = new StringBuilder(isYaml ? merged.yaml(style) : merged.properties(style));
    for (int left = mayDiffer && gen.onceIn(3) ? 1 + gen.below(2) : 0; left > 0; left--) {
      keys.differences().add(Difference.DOCUMENTS);
      Document next = Document.generate(gen);
      String profile = gen.onceIn(5) ? "" : gen.oneOf("", "", "", "!") + gen.oneOf(PROFILES);
      String condition = gen.onceIn(4) ? "spring.profiles" : "spring.config.activate.on-profile";
      text.append(isYaml ? "---\n" : "#---\n");
      if (!profile.isEmpty()) {
        text.append(isYaml ? line(condition, profile) : condition + "=" + profile + "\n");
      }
      text.append(isYaml ? next.yaml(style) : next.properties(style));
      if (profile.isEmpty() || isActive(profile.replace("!", "")) != profile.startsWith("!")) {
        merged = merged.overriddenBy(next);
      }
    }
    String single = isYaml ? merged.yaml(style) : merged.properties(style);
    String portable =
        isYaml
            ? single.replace(Document.DATE, "'" + Document.DATE + "'")
            : single.replace(Document.BEYOND_LATIN_1, "\\u65e5\\u672c");
    if (mayDiffer && !portable.equals(single)) {
      keys.differences().add(isYaml ? Difference.YAML_DATES : Difference.UTF8_PROPERTIES);
    }
    keys.written().put(key, mayDiffer ? text.toString() : portable);
    keys.equivalent().put(equivalentKey, portable);
  }

  private boolean isActive(String profile) {
    return active.isEmpty() ? profile.equals("default") : active.contains(profile);
  }
}
