package org.consulkv.interop.support;

import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.consulkv.base.release.ConsulRelease;

/// Whether the servers of consul-kv can serve a release of Consul's agents, and how that is known.
public enum ConsulSupport {
  TESTED(true, "tested with real agents of this line"),
  IMITATED(true, "only imitated in tests"),
  UNTESTED(true, "not tested; earlier and later releases are"),
  UNKNOWN(false, "the release is unknown"),
  ENTERPRISE(false, "Consul Enterprise is not supported"),
  TOO_OLD(false, "releases before 1.7 are not supported"),
  TOO_NEW(false, "releases after 1.21 are not supported");

  /// The next step for an agent that is not served.
  public static final String ADVICE =
      "install the community edition of Consul 1.7 to 1.21 there, or stop these agents";

  private static final ConsulRelease OLDEST = ConsulRelease.line(7);
  private static final ConsulRelease FIRST_UNKNOWN = ConsulRelease.line(22);
  private static final Set<Integer> TESTED_LINES = Set.of(7, 10);
  private static final ConsulRelease FIRST_IMITATED = ConsulRelease.line(11);
  private static final Pattern PAID_EDITION = Pattern.compile("\\+(ent|pro|prem)");
  private static final int MAX_SHOWN_CHARS = 32;

  private final boolean served;
  private final String description;

  ConsulSupport(boolean served, String description) {
    this.served = served;
    this.description = description;
  }

  /// @param build the gossip tag `build` of an agent
  public static ConsulSupport of(String build) {
    Optional<ConsulRelease> parsed = ConsulRelease.parse(build);
    if (parsed.isEmpty()) {
      return UNKNOWN;
    }
    ConsulRelease release = parsed.get();
    if (PAID_EDITION.matcher(withoutRevision(build)).find()) {
      return ENTERPRISE;
    }
    if (!release.isAtLeast(OLDEST)) {
      return TOO_OLD;
    }
    if (release.isAtLeast(FIRST_UNKNOWN)) {
      return TOO_NEW;
    }
    if (TESTED_LINES.contains(release.minor())) {
      return TESTED;
    }
    return release.isAtLeast(FIRST_IMITATED) ? IMITATED : UNTESTED;
  }

  /// Returns the release in a tag `build` as a short, printable word. Any member can forge the tag.
  public static String label(String build) {
    String release = withoutRevision(build);
    return release.isEmpty()
        ? "?"
        : release
            .substring(0, Math.min(release.length(), MAX_SHOWN_CHARS))
            .replaceAll("[^\\w.+-]", "?");
  }

  private static String withoutRevision(String build) {
    int colon = build.indexOf(':');
    return colon < 0 ? build : build.substring(0, colon);
  }

  public boolean isServed() {
    return served;
  }

  public String description() {
    return description;
  }
}
