package org.consulkv.config.api;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.consulkv.base.text.Choices;
import org.consulkv.base.text.GoDuration;
import org.consulkv.base.text.SecretUrls;
import org.consulkv.config.api.WatchConfig.Handler;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;
import org.consulkv.config.source.Settings;
import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// Builds the list of `watches`.
public final class WatchConfigBuilder {
  private static final Set<String> TYPES =
      Set.of(
          "key",
          "keyprefix",
          "services",
          "nodes",
          "service",
          "checks",
          "event",
          "agent_service",
          "connect_roots",
          "connect_leaf",
          "activity");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private WatchConfigBuilder() {}

  public static List<WatchConfig> build(ConfigValues values) {
    List<WatchConfig> all = new ArrayList<>();
    for (Settings settings : values.blocks("watches")) {
      all.add(watch(new ConfigBlock("watches[" + all.size() + "]", settings)));
    }
    Set<String> shared = new HashSet<>();
    for (WatchConfig watch : all) {
      if (watch.isShared() && !shared.add(watch.datacenter() + "/" + watch.sharing().name())) {
        throw new ConfigException(
            "watches: two have shared = \""
                + watch.sharing().name()
                + "\"; give each its own name");
      }
    }
    return List.copyOf(all);
  }

  /// Returns a warning for each key that does not apply to its watch's type or handler, and for
  /// each missing program that should send alerts.
  public static List<String> warnings(ConfigValues values) {
    List<String> warnings = new ArrayList<>();
    int index = 0;
    for (Settings settings : values.blocks("watches")) {
      var block = new ConfigBlock("watches[" + index++ + "]", settings);
      for (String path : settings.all().keySet()) {
        String name = path.substring(path.indexOf("].") + 2);
        if (!applies(name, block.text("type"), block.text("handler_type").equals("http"))) {
          warnings.add(
              "The '" + block.path() + "." + name + "' field has no effect on this kind of watch.");
        }
      }
      WatchConfig watch = watch(block);
      if (watch.type().equals("activity")) {
        watch
            .handlerProblem()
            .ifPresent(it -> warnings.add(block.path() + " cannot send alerts: " + it));
      }
      if (watch.isShared() && watch.stale()) {
        warnings.add("The '" + block.path() + ".stale' field has no effect on a shared watch.");
      }
    }
    return warnings;
  }

  private static boolean applies(String key, String type, boolean http) {
    return switch (key) {
      case "key" -> type.equals("key");
      case "prefix" -> List.of("keyprefix", "activity").contains(type);
      case "node", "failures", "recoveries" -> type.equals("activity");
      case "service" -> List.of("service", "checks", "connect_leaf", "activity").contains(type);
      case "service_id" -> type.equals("agent_service");
      case "tag" -> type.equals("service");
      case "passingonly" -> List.of("service", "key", "keyprefix").contains(type);
      case "state" -> List.of("checks", "key", "keyprefix").contains(type);
      case "name" -> type.equals("event");
      case "filter" ->
          List.of("keyprefix", "services", "nodes", "service", "checks", "activity").contains(type);
      case "datacenter" -> !type.equals("agent_service");
      case "stale" -> !List.of("event", "agent_service", "connect_leaf").contains(type);
      case "args", "handler" -> !http;
      case "http_handler_config" -> http;
      default -> true;
    };
  }

  private static WatchConfig watch(ConfigBlock block) {
    String type = block.text("type");
    if (type.isEmpty()) {
      throw new ConfigException(block.path() + ": Watch type must be specified");
    }
    if (!TYPES.contains(type)) {
      throw new ConfigException(
          block.path()
              + ": Unsupported watch type: "
              + type
              + "; "
              + Choices.hint(type, new TreeSet<>(TYPES)));
    }
    requireSubject(block, type);
    if (block.flag("changes") && type.equals("keyprefix") && !block.text("state").isEmpty()) {
      throw new ConfigException(block.path() + ": Cannot specify changes and state");
    }
    if (type.startsWith("key")
        && !block.text("state").matches("|any|passing|warning|starting|critical")) {
      throw new ConfigException(
          block.path() + ": state must be passing, warning, starting, critical or any");
    }
    boolean isWholePrefix = type.equals("keyprefix") && block.text("filter").isEmpty();
    if (block.flag("changes") && !isWholePrefix && !type.equals("service")) {
      throw new ConfigException(
          block.path()
              + ": changes requires the type keyprefix and no filter, or the type service");
    }
    return new WatchConfig(
        type,
        block.text("key"),
        block.text("prefix"),
        block.text("service"),
        block.text("service_id"),
        texts(block.any("tag")),
        block.flag("passingonly"),
        block.text("state"),
        block.text("name"),
        block.text("filter"),
        block.text("node"),
        block.flag("failures"),
        block.flag("recoveries"),
        block.text("token"),
        block.text("token_file"),
        block.text("datacenter"),
        block.flag("stale"),
        block.flag("changes"),
        handler(block),
        sharing(block));
  }

  private static WatchConfig.Sharing sharing(ConfigBlock block) {
    String name = block.text("shared");
    String url = block.text("heartbeat_url");
    String interval = block.text("heartbeat_interval");
    String problem = "";
    if (!name.isEmpty() && !block.text("type").equals("activity")) {
      problem = "shared requires the type activity";
    } else if (!name.matches("[A-Za-z0-9_-]{0,64}")) {
      problem = "shared must be a name of up to 64 letters, digits, hyphens or underscores";
    } else if (!url.isEmpty() && name.isEmpty()) {
      problem = "heartbeat_url requires shared";
    } else if (!url.isEmpty() && !SecretUrls.isWellFormed(url)) {
      problem =
          "heartbeat_url must be a URL with http:// or https://, a host, and a numeric port if any";
    } else if (!interval.isEmpty() && url.isEmpty()) {
      problem = "heartbeat_interval requires heartbeat_url";
    }
    Duration period = duration(block, "heartbeat_interval", interval, Duration.ofMinutes(1));
    if (problem.isEmpty() && period.toSeconds() < 1) {
      problem = "heartbeat_interval must be at least 1s";
    }
    if (!problem.isEmpty()) {
      throw new ConfigException(block.path() + ": " + problem);
    }
    return new WatchConfig.Sharing(name, url, period);
  }

  private static void requireSubject(ConfigBlock block, String type) {
    String needed =
        switch (type) {
          case "key" -> "key";
          case "keyprefix" -> "prefix";
          case "service", "connect_leaf" -> "service";
          case "agent_service" -> "service_id";
          default -> "";
        };
    if (!needed.isEmpty() && block.text(needed).isEmpty()) {
      throw new ConfigException(block.path() + ": Must specify a single " + needed + " to watch");
    }
    if (type.equals("checks")
        && !block.text("service").isEmpty()
        && !block.text("state").isEmpty()) {
      throw new ConfigException(block.path() + ": Cannot specify service and state");
    }
  }

  private static Handler handler(ConfigBlock block) {
    String type = block.text("handler_type");
    List<String> args = block.texts("args");
    String line = block.text("handler");
    return switch (type) {
      case "http" -> http(block);
      case "", "script" -> {
        if (!args.isEmpty() && !line.isEmpty()) {
          throw new ConfigException(
              block.path() + ": Only one watch handler allowed: args or handler");
        }
        if (args.isEmpty() && line.isEmpty()) {
          throw new ConfigException(block.path() + ": Must define a watch handler");
        }
        yield new Handler.Script(line.isEmpty() ? args : List.of("/bin/sh", "-c", line));
      }
      default ->
          throw new ConfigException(block.path() + ": Handler type '" + type + "' not recognized");
    };
  }

  private static Handler http(ConfigBlock block) {
    Map<String, Object> fields = new HashMap<>();
    if (block.any("http_handler_config") instanceof Map<?, ?> map) {
      map.forEach((name, value) -> fields.put(Ascii.lower(String.valueOf(name)), value));
    }
    String path = text(fields, "path", "");
    if (!path.startsWith("http://") && !path.startsWith("https://")) {
      throw new ConfigException(
          block.path() + ": Requires 'path' to be set to a URL for the http handler");
    }
    Map<String, List<String>> headers = new HashMap<>();
    if (fields.get("header") instanceof Map<?, ?> map) {
      map.forEach((name, value) -> headers.put(String.valueOf(name), texts(value)));
    }
    String body = text(fields, "body", "json");
    if (!body.equals("json") && !(body.equals("text") && block.text("type").equals("activity"))) {
      throw new ConfigException(
          block.path() + ": http_handler_config.body must be json, or text for the type activity");
    }
    return new Handler.Http(
        path,
        text(fields, "method", "POST"),
        duration(block, "http_handler_config.timeout", text(fields, "timeout", ""), TIMEOUT),
        headers,
        Boolean.TRUE.equals(fields.get("tls_skip_verify")),
        body.equals("text"));
  }

  private static Duration duration(ConfigBlock block, String key, String text, Duration ifEmpty) {
    try {
      return text.isEmpty() ? ifEmpty : GoDuration.parse(text);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(block.path() + ": " + key + ": " + e.getMessage());
    }
  }

  private static String text(Map<String, Object> fields, String name, String defaultValue) {
    return fields.get(name) instanceof String text && !text.isEmpty() ? text : defaultValue;
  }

  /// Accepts a single string or a list.
  private static List<String> texts(@Nullable Object value) {
    return switch (value) {
      case null -> List.of();
      case String text when text.isEmpty() -> List.of();
      case String text -> List.of(text);
      case List<?> list -> list.stream().map(String::valueOf).toList();
      default -> List.of(String.valueOf(value));
    };
  }

  /// One block of a list, such as `watches[0]`, whose values are read by name.
  ///
  /// @param path the block's own path, for error messages
  record ConfigBlock(String path, Settings settings) {
    String text(String name) {
      return value(name) instanceof String text ? text : "";
    }

    boolean flag(String name) {
      return value(name) instanceof Boolean flag && flag;
    }

    List<String> texts(String name) {
      return value(name) instanceof List<?> list
          ? list.stream().map(String::valueOf).toList()
          : List.of();
    }

    /// Returns a value of any type, or an empty string if it is not set.
    Object any(String name) {
      Object value = value(name);
      return value == null ? "" : value;
    }

    private @Nullable Object value(String name) {
      for (var entry : settings.all().entrySet()) {
        String path = entry.getKey();
        int end = path.indexOf("].");
        if (end >= 0 && path.substring(end + 2).equals(name)) {
          return entry.getValue().value();
        }
      }
      return null;
    }
  }
}
