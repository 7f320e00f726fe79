package org.consulkv.config;

import java.util.regex.Pattern;

/// `ui_config`.
///
/// @param enabled also true if `dir` is set
/// @param dir a directory with files to serve instead of the built-in web UI; empty for none
/// @param contentPath the URL path of the web UI, with a slash at both ends
public record UiConfig(boolean enabled, String dir, String contentPath) {

  private static final Pattern PATH = Pattern.compile("[A-Za-z0-9_/-]*");

  public UiConfig {
    if (!PATH.matcher(contentPath).matches()) {
      throw new ConfigException(
          "ui-content-path can only contain alphanumeric, -, _, or /. received: \""
              + contentPath
              + '"');
    }
    enabled = enabled || !dir.isEmpty();
    contentPath = ("/" + contentPath + "/").replaceAll("/+", "/");
  }

  static UiConfig of(ConfigValues values) {
    return new UiConfig(
        values.flag("ui_config.enabled"),
        values.text("ui_config.dir"),
        values.text("ui_config.content_path"));
  }
}
