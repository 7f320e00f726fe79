package org.consulkv.simulator.workload.rollout;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Map;
import java.util.Objects;

/// The files of one version. Only the first has an effect.
///
/// @param version the digest by which readers name them
record Settings(String version, String value) {
  static final String SERVICE = "rolled";
  static final String PREFIX = "config/rolled/";
  static final String FILE = "app.conf";
  static final String NOTES = "notes.txt";

  /// Is part of each value, and of nothing that is published.
  static final String SECRET = "hunter2";

  /// What a value does to a program.
  enum Effect {
    GOOD,
    INVALID,
    EXITS,
    FAILS_CHECK;

    String value(int number) {
      return this + " " + number + " password=" + SECRET;
    }

    static Effect of(String value) {
      return valueOf(value.substring(0, value.indexOf(' ')));
    }
  }

  static Settings of(String version, Map<String, byte[]> files) {
    return new Settings(version, new String(Objects.requireNonNull(files.get(FILE)), UTF_8));
  }

  Effect effect() {
    return Effect.of(value);
  }

  boolean isBad() {
    return effect() != Effect.GOOD;
  }

  @Override
  public String toString() {
    return version + " (" + value.substring(0, value.lastIndexOf(' ')) + ")";
  }
}
