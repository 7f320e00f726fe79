package org.consulkv.base.release;

import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A release of HashiCorp Consul, such as 1.16.4.
public record ConsulRelease(int major, int minor, int patch) implements Comparable<ConsulRelease> {
  private static final Pattern NUMBERS =
      Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6})(?!\\d)");

  private static final Comparator<ConsulRelease> ORDER =
      Comparator.comparingInt(ConsulRelease::major)
          .thenComparingInt(ConsulRelease::minor)
          .thenComparingInt(ConsulRelease::patch);

  /// The first release of the line `1.minor`.
  public static ConsulRelease line(int minor) {
    return new ConsulRelease(1, minor, 0);
  }

  /// Reads the three numbers at the start of a text, such as the gossip tag `build` with the value
  /// `1.16.4+ent:7cb61f3a`. Empty if the text starts otherwise.
  public static Optional<ConsulRelease> parse(String text) {
    Matcher numbers = NUMBERS.matcher(text);
    return numbers.lookingAt()
        ? Optional.of(
            new ConsulRelease(
                Integer.parseInt(numbers.group(1)),
                Integer.parseInt(numbers.group(2)),
                Integer.parseInt(numbers.group(3))))
        : Optional.empty();
  }

  public boolean isAtLeast(ConsulRelease other) {
    return compareTo(other) >= 0;
  }

  @Override
  public int compareTo(ConsulRelease other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return major + "." + minor + "." + patch;
  }
}
