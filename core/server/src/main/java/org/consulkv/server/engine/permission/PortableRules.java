package org.consulkv.server.engine.permission;

import java.util.List;

/// The rules of an [Authorizer] in the form in which they travel between agents. Resources and
/// accesses are names, so that the message can be read even if a later release has added one.
public record PortableRules(boolean allowByDefault, List<Entry> rules) {
  public static final PortableRules NOTHING = new PortableRules(false, List.of());

  /// A [Rule].
  public record Entry(String resource, String name, boolean prefix, String access) {}

  public static PortableRules of(Authorizer authorizer) {
    return new PortableRules(
        authorizer.allowsByDefault(),
        authorizer.rules().stream()
            .map(it -> new Entry(it.resource().name(), it.name(), it.prefix(), it.access().name()))
            .toList());
  }

  /// Compiles the rules. They allow nothing if one is unknown, because it could be one that denies.
  public Authorizer compile() {
    try {
      return Authorizer.of(
          rules.stream()
              .map(it ->
                  new Rule(
                      Resource.valueOf(it.resource()),
                      it.name(),
                      it.prefix(),
                      Access.valueOf(it.access())))
              .toList(),
          allowByDefault);
    } catch (IllegalArgumentException _) {
      return NOTHING.compile();
    }
  }
}
