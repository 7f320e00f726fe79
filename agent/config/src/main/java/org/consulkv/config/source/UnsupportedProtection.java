package org.consulkv.config.source;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.consulkv.base.config.KeySpec.State;
import org.consulkv.config.source.Settings.Setting;
import org.consulkv.net.Ascii;

/// Refuses settings that protect something and have no effect yet. An agent that ignored them would
/// be open where its operator believes it is closed.
public final class UnsupportedProtection {
  /// Values that request no protection, because they name the only namespace.
  private static final List<String> NEUTRAL = List.of("", "default");

  private UnsupportedProtection() {}

  /// @param settings merged, and still under the names that the user wrote
  /// @throws ConfigException if one of them asks for protection
  public static void refuse(Settings settings) {
    settings.all().forEach(UnsupportedProtection::refuse);
    Setting enabled = settings.all().get("acl.enabled");
    if (enabled == null) {
      refuseImpliedAcl(settings);
    }
  }

  private static void refuse(String path, Setting setting) {
    if (setting.spec().state() == State.REFUSED && asksForSomething(setting.value())) {
      throw refused(path, setting, "Remove it to run without this protection.");
    }
    if (setting.value() instanceof List<?> blocks) {
      for (Object block : blocks) {
        if (block instanceof Settings nested) {
          nested.all().forEach(UnsupportedProtection::refuse);
        }
      }
    }
  }

  /// Before there was `acl.enabled`, naming the datacenter that keeps the tokens enabled access
  /// control. An operator who sets a default policy of `deny` also expects access control.
  private static void refuseImpliedAcl(Settings settings) {
    settings
        .all()
        .forEach((path, setting) -> {
          boolean implies =
              switch (path) {
                case "acl_datacenter" -> !"".equals(setting.value());
                case "acl.default_policy", "acl_default_policy" -> "deny".equals(setting.value());
                default -> false;
              };
          if (implies) {
            throw refused(path, setting, "Set acl.enabled to true or false.");
          }
        });
  }

  private static boolean asksForSomething(Object value) {
    return switch (value) {
      case Boolean flag -> flag;
      case Long number -> number != 0;
      case String text -> !NEUTRAL.contains(Ascii.lower(text));
      case Map<?, ?> block -> isEnabled(block);
      case List<?> blocks -> blocks.stream().anyMatch(UnsupportedProtection::asksForSomething);
      default -> true;
    };
  }

  /// Whether a block, or one within it, says `enabled = true`.
  private static boolean isEnabled(Map<?, ?> block) {
    return Boolean.TRUE.equals(block.get("enabled"))
        || block.values().stream()
            .anyMatch(value ->
                (value instanceof Map<?, ?> || value instanceof List<?>)
                    && asksForSomething(value));
  }

  private static ConfigException refused(String path, Setting setting, String advice) {
    return new ConfigException(
        String.format(
            Locale.ROOT,
            "%s (%s) is not supported by this version and would have no effect. %s",
            path,
            setting.origin(),
            advice));
  }
}
