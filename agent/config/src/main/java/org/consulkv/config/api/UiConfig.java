package org.consulkv.config.api;

import java.util.Map;
import java.util.regex.Pattern;
import org.consulkv.base.collection.HashTables;
import org.consulkv.config.source.ConfigException;
import org.consulkv.config.source.ConfigValues;

/// `ui_config`.
///
/// @param enabled also true if `dir` is set
/// @param dir a directory with files to serve instead of the built-in web UI; empty for none
/// @param contentPath the URL path of the web UI, with a slash at both ends
/// @param dashboards templates of URLs, by the page that links to them
public record UiConfig(
    boolean enabled, String dir, String contentPath, Map<String, String> dashboards) {

  private static final Pattern PATH = Pattern.compile("[A-Za-z0-9_/-]*");
  private static final Pattern URL = Pattern.compile("(?i)https?://.+");

  public UiConfig {
    dashboards = HashTables.copyOf(dashboards);
    dashboards.forEach((page, template) -> {
      if (!URL.matcher(template).matches()) {
        throw new ConfigException(
            "ui_config.dashboard_url_templates." + page + " must start with http:// or https://");
      }
    });
    if (!PATH.matcher(contentPath).matches()) {
      throw new ConfigException(
          "ui-content-path can only contain alphanumeric, -, _, or /. received: \""
              + contentPath
              + '"');
    }
    enabled = enabled || !dir.isEmpty();
    contentPath = ("/" + contentPath + "/").replaceAll("/+", "/");
  }

  public static UiConfig of(ConfigValues values) {
    return new UiConfig(
        values.flag("ui_config.enabled"),
        values.text("ui_config.dir"),
        values.text("ui_config.content_path"),
        values.map("ui_config.dashboard_url_templates"));
  }
}
