package org.consulkv.base.config;

import org.consulkv.net.Ascii;
import org.jspecify.annotations.Nullable;

/// A flag of `consul agent`, from a line `flag:` of `keys.txt`.
///
/// @param name without dashes
/// @param placeholder stands for a string in the help, such as `FILE`; empty for other types
/// @param path of the key that the flag sets; null if it selects sources of the configuration
/// @param spec supplies the type and the default
public record AgentFlag(
    String name,
    String placeholder,
    Section section,
    String help,
    @Nullable String path,
    KeySpec spec) {

  /// Parses a declaration such as `-bind=IP [addresses] Listens here for other agents`.
  static AgentFlag parse(String line, @Nullable String path, KeySpec spec) {
    int labelEnd = line.indexOf(" [");
    int sectionEnd = line.indexOf("] ", labelEnd);
    if (!line.startsWith("-") || labelEnd < 0 || sectionEnd < labelEnd) {
      throw new IllegalArgumentException("malformed flag in keys.txt: " + line);
    }
    String[] label = line.substring(1, labelEnd).split("=", 2);
    return new AgentFlag(
        label[0],
        label.length == 2 ? label[1] : "",
        Section.valueOf(Ascii.upper(line.substring(labelEnd + 2, sectionEnd))),
        line.substring(sectionEnd + 2),
        path,
        spec);
  }

  /// The sections of the help, in their order.
  public enum Section {
    IDENTITY("Role and identity"),
    FILES("Files and configuration"),
    SECURITY("Security"),
    ADDRESSES("Addresses and ports"),
    JOINING("Joining"),
    INTERFACES("DNS, queries and web interface"),
    LOGGING("Logging"),
    COMPATIBILITY("Accepted for compatibility");

    private final String heading;

    Section(String heading) {
      this.heading = heading;
    }

    public String heading() {
      return heading;
    }
  }
}
