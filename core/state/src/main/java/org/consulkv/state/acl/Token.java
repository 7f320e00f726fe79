package org.consulkv.state.acl;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// An ACL token: a secret that a caller presents, and the permissions that it grants.
///
/// @param accessor its public id
/// @param secret what the caller sends; any text
/// @param roles ids; a role that was deleted since is skipped by readers
/// @param local whether it is valid in this datacenter only
/// @param authMethod the auth method that created it at login; empty if an operator did
/// @param legacyRules rules in the syntax of Consul before 1.4, of a token that was created then;
///   empty for all others
/// @param expirationTime when it stops being valid; null if it does not expire
/// @param accessIndex see [AclEntry#accessIndex]
public record Token(
    AclId accessor,
    String secret,
    String description,
    List<AclId> roles,
    Grants grants,
    boolean local,
    String authMethod,
    String legacyRules,
    Instant createTime,
    @Nullable Instant expirationTime,
    long createIndex,
    long modifyIndex,
    long accessIndex)
    implements AclEntry {

  /// The accessor of the token of callers that send none.
  public static final AclId ANONYMOUS = new AclId(new UUID(0, 2));

  /// The secret of the token of callers that send none.
  public static final String ANONYMOUS_SECRET = "anonymous";

  public Token {
    roles = List.copyOf(roles);
  }

  public Token(
      AclId accessor,
      String secret,
      String description,
      List<AclId> roles,
      Grants grants,
      boolean local,
      String authMethod,
      String legacyRules,
      Instant createTime,
      @Nullable Instant expirationTime,
      long createIndex,
      long modifyIndex) {
    this(
        accessor,
        secret,
        description,
        roles,
        grants,
        local,
        authMethod,
        legacyRules,
        createTime,
        expirationTime,
        createIndex,
        modifyIndex,
        0);
  }

  /// The token of callers that send none, as it is created. It has no permissions of its own.
  public static Token anonymous(Instant createTime) {
    return of(ANONYMOUS, ANONYMOUS_SECRET, "Anonymous Token", Grants.NONE, createTime);
  }

  /// A global token that does not expire and has no roles.
  public static Token of(
      AclId accessor, String secret, String description, Grants grants, Instant createTime) {
    return new Token(
        accessor, secret, description, List.of(), grants, false, "", "", createTime, null, 0, 0);
  }

  /// Whether it has stopped being valid.
  public boolean isExpired(Instant now) {
    return expirationTime != null && !expirationTime.isAfter(now);
  }

  Optional<Instant> expiration() {
    return Optional.ofNullable(expirationTime);
  }

  Optional<String> createdBy() {
    return Optional.of(authMethod).filter(method -> !method.isEmpty());
  }

  /// The same token with another secret.
  Token withSecret(String other) {
    return copy(other, createIndex, modifyIndex, accessIndex);
  }

  @Override
  public Token withIndexes(long created, long modified) {
    return copy(secret, created, modified, 0);
  }

  /// This token as the successor of another version.
  Token following(Token before) {
    boolean grantsSame =
        secret.equals(before.secret)
            && roles.equals(before.roles)
            && grants.equals(before.grants)
            && legacyRules.equals(before.legacyRules);
    return grantsSame ? copy(secret, createIndex, modifyIndex, before.lastGrantChange()) : this;
  }

  private Token copy(String newSecret, long created, long modified, long access) {
    return new Token(
        accessor,
        newSecret,
        description,
        roles,
        grants,
        local,
        authMethod,
        legacyRules,
        createTime,
        expirationTime,
        created,
        modified,
        access);
  }

  /// Without the secret: this text may get into logs.
  @Override
  public String toString() {
    return "Token[accessor=" + accessor + "]";
  }
}
