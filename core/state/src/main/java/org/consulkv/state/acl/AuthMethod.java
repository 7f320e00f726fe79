package org.consulkv.state.acl;

import java.time.Duration;
import java.util.Set;
import org.consulkv.state.configentry.ConfigValue.Fields;

/// A way to exchange the credentials of another system for a token.
///
/// @param type such as `jwt`
/// @param maxTokenTtl after which its tokens expire; zero for never
/// @param tokenLocality `local` or `global`; empty for local
/// @param config the settings of its type; may contain credentials
public record AuthMethod(
    String name,
    String type,
    String displayName,
    String description,
    Duration maxTokenTtl,
    String tokenLocality,
    Fields config,
    long createIndex,
    long modifyIndex)
    implements AclEntry {
  /// The types with which callers can log in.
  public static final Set<String> TYPES = Set.of("aws-iam", "jwt", "kubernetes", "oidc");

  /// The same method with another name.
  public AuthMethod named(String other) {
    return copy(other, type, createIndex, modifyIndex);
  }

  public AuthMethod ofType(String other) {
    return copy(name, other, createIndex, modifyIndex);
  }

  @Override
  public AuthMethod withIndexes(long created, long modified) {
    return copy(name, type, created, modified);
  }

  private AuthMethod copy(String name, String type, long createIndex, long modifyIndex) {
    return new AuthMethod(
        name,
        type,
        displayName,
        description,
        maxTokenTtl,
        tokenLocality,
        config,
        createIndex,
        modifyIndex);
  }

  /// Without the configuration: this text may get into logs.
  @Override
  public String toString() {
    return "AuthMethod[name=" + name + ", type=" + type + "]";
  }
}
