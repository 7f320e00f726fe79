package org.consulkv.server.security.acl;

import static org.consulkv.server.engine.error.ApiException.refused;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.text.GoDuration;
import org.consulkv.ports.RandomSource;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.security.acl.NewGrants.Link;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Grants.NodeIdentity;
import org.consulkv.state.acl.Grants.ServiceIdentity;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// Checks tokens that clients ask for, and settles ids and times. Errors have Consul's texts.
final class TokenValidator {
  private static final Duration LEAST_TTL = Duration.ofMinutes(1);
  private static final Duration MOST_TTL = Duration.ofHours(24);

  /// Ids of built-in entries start like this.
  private static final String RESERVED = "00000000-0000-0000-0000-";

  private final Snapshot snapshot;
  private final Instant now;
  private final RandomSource randomSource;

  TokenValidator(Snapshot snapshot, Instant now, RandomSource randomSource) {
    this.snapshot = snapshot;
    this.now = now;
    this.randomSource = randomSource;
  }

  /// The token to create.
  ///
  /// @throws ApiException if a field is not allowed
  Token create(NewToken asked) {
    if (!asked.rules().isEmpty()) {
      throw refused("Rules cannot be specified for this token");
    }
    if (!asked.authMethod().isEmpty()) {
      throw refused("AuthMethod field is disallowed outside of Login");
    }
    GrantsValidator grants = new GrantsValidator(snapshot, "token", asked.local());
    return new Token(
        accessor(asked.accessor()),
        secret(asked.secret()),
        asked.description(),
        grants.roles(asked.roles()),
        grants.validate(asked.grants()),
        asked.local(),
        "",
        "",
        now,
        expiration(asked),
        0,
        0);
  }

  /// The token as it is after an update: everything is replaced but what identifies it.
  ///
  /// @throws ApiException if a field is not allowed, or cannot be changed
  Token update(Token before, NewToken asked) {
    if (!asked.secret().isEmpty() && !asked.secret().equals(before.secret())) {
      throw refused("Changing a token's SecretID is not permitted");
    }
    if (!asked.rules().isEmpty() && !asked.rules().equals(before.legacyRules())) {
      throw refused("Rules cannot be specified for this token");
    }
    if (asked.local() != before.local()) {
      throw refused("cannot toggle local mode of " + before.accessor());
    }
    if (!asked.authMethod().isEmpty() && !asked.authMethod().equals(before.authMethod())) {
      throw refused("Cannot change AuthMethod of " + before.accessor());
    }
    Instant expiration = asked.expirationTime();
    if (!asked.expirationTtl().isZero()
        || (expiration != null && !expiration.equals(before.expirationTime()))) {
      throw refused("Cannot change expiration time of " + before.accessor());
    }
    GrantsValidator grants = new GrantsValidator(snapshot, "token", before.local());
    return new Token(
        before.accessor(),
        before.secret(),
        asked.description(),
        grants.roles(asked.roles()),
        grants.validate(asked.grants()),
        before.local(),
        before.authMethod(),
        asked.rules(),
        before.createTime(),
        before.expirationTime(),
        0,
        0);
  }

  /// A token that is allowed the same, with ids of its own.
  ///
  /// @param description empty for that of the other token
  Token copy(Token other, String description) {
    if (!other.authMethod().isEmpty()) {
      throw refused("Cannot clone a token created from an auth method");
    }
    return new Token(
        new AclId(randomSource.uuid()),
        randomSource.uuid().toString(),
        description.isEmpty() ? other.description() : description,
        other.roles(),
        other.grants(),
        other.local(),
        "",
        other.legacyRules(),
        now,
        other.expirationTime(),
        0,
        0);
  }

  /// The token of somebody who has logged in. Policies and roles that do not exist are left out.
  ///
  /// @param bindings the binding rules for its owner, with the names that they computed
  /// @param datacenter where identities of nodes are valid
  /// @throws ApiException if nothing is left, or the name of an identity is malformed
  Token login(
      AuthMethod method, String description, List<BindingRule> bindings, String datacenter) {
    List<Link> roles = new ArrayList<>();
    List<Link> policies = new ArrayList<>();
    List<ServiceIdentity> services = new ArrayList<>();
    List<NodeIdentity> nodes = new ArrayList<>();
    List<Grants.TemplatedPolicy> templates = new ArrayList<>();
    for (BindingRule binding : bindings) {
      String name = binding.bindName();
      switch (binding.bindType()) {
        case "service" -> services.add(new ServiceIdentity(name, List.of()));
        case "node" -> nodes.add(new NodeIdentity(name, datacenter));
        case "templated-policy" ->
            templates.add(new Grants.TemplatedPolicy(name, binding.bindVariable(), List.of()));
        case "role" ->
            AclQueries.role(snapshot, WatchSet.NONE, name)
                .value()
                .filter(role -> selects(binding, role.name()))
                .ifPresent(role -> roles.add(new Link(role.id().text(), "")));
        case "policy" ->
            AclQueries.policy(snapshot, WatchSet.NONE, name)
                .value()
                .filter(policy -> selects(binding, policy.name()))
                .ifPresent(policy -> policies.add(new Link(policy.id().text(), "")));
        default -> throw refused("unknown BindType \"" + binding.bindType() + '"');
      }
    }
    if (roles.isEmpty()
        && policies.isEmpty()
        && services.isEmpty()
        && nodes.isEmpty()
        && templates.isEmpty()) {
      throw new ApiException(ErrorKind.FORBIDDEN, Denial.PHRASE);
    }
    boolean local = !method.tokenLocality().equals("global");
    GrantsValidator grants = new GrantsValidator(snapshot, "token", local);
    return new Token(
        new AclId(randomSource.uuid()),
        randomSource.uuid().toString(),
        description,
        grants.roles(roles),
        grants.validate(new NewGrants(policies, services, nodes, templates)),
        local,
        method.name(),
        "",
        now,
        method.maxTokenTtl().isZero() ? null : now.plus(method.maxTokenTtl()),
        0,
        0);
  }

  /// Whether a binding selects the role or policy that was found for its name. A name from a claim
  /// must be the stored spelling: selectors compare claims exactly, so `ADMIN` would pass one that
  /// excludes `admin`.
  private boolean selects(BindingRule binding, String stored) {
    return binding.bindName().equals(stored)
        || AclQueries.bindingRule(snapshot, WatchSet.NONE, binding.id())
            .value()
            .filter(rule -> rule.bindName().equals(binding.bindName()))
            .isPresent();
  }

  /// Accessors are public, so one must not be the secret of another token.
  private AclId accessor(String asked) {
    AclId id = id("AccessorID", asked);
    if (AclQueries.tokenBySecret(snapshot, WatchSet.NONE, id.text()).value().isPresent()) {
      throw refused("Invalid Token: AccessorID is already in use");
    }
    return id;
  }

  /// A secret keeps its case, because the client sends it as it has chosen it.
  private String secret(String asked) {
    AclId id = id("SecretID", asked);
    if (AclQueries.token(snapshot, WatchSet.NONE, id).value().isPresent()) {
      throw refused("Invalid Token: SecretID is already in use");
    }
    return asked.isEmpty() ? id.text() : asked;
  }

  private AclId id(String field, String asked) {
    if (asked.isEmpty()) {
      return new AclId(randomSource.uuid());
    }
    AclId id =
        AclId.parse(asked)
            .orElseThrow(() -> refused("Invalid Token: " + field + " is not a valid UUID"));
    if (id.text().startsWith(RESERVED)) {
      throw refused(
          "Invalid Token: UUIDs with the prefix \"" + RESERVED + "\" are reserved (" + field + ")");
    }
    return id;
  }

  private @Nullable Instant expiration(NewToken asked) {
    Duration ttl = asked.expirationTtl();
    Instant time = asked.expirationTime();
    if (ttl.isNegative()) {
      throw refused("Token Expiration TTL '" + GoDuration.format(ttl) + "' should be > 0");
    }
    if (ttl.isZero() && time == null) {
      return null;
    }
    if (!ttl.isZero() && time != null) {
      throw refused("Token Expiration TTL and Token Expiration Time cannot both be set");
    }
    Instant expiration = time == null ? now.plus(ttl) : time;
    if (!expiration.isAfter(now)) {
      throw refused("ExpirationTime cannot be before CreateTime");
    }
    Instant soonest = now.plus(LEAST_TTL);
    Instant latest = now.plus(MOST_TTL);
    if (expiration.isBefore(soonest)) {
      throw outOfBounds("less than", LEAST_TTL, expiration);
    }
    if (expiration.isAfter(latest)) {
      throw outOfBounds("more than", MOST_TTL, expiration);
    }
    return expiration;
  }

  private ApiException outOfBounds(String relation, Duration bound, Instant expiration) {
    return refused(
        "ExpirationTime cannot be "
            + relation
            + " "
            + GoDuration.format(bound)
            + " in the future (was "
            + inTheFuture(expiration)
            + ")");
  }

  /// Go's durations end after 292 years.
  private String inTheFuture(Instant expiration) {
    Duration left = Duration.between(now, expiration);
    return left.compareTo(Duration.ofNanos(Long.MAX_VALUE)) > 0
        ? GoDuration.format(Duration.ofNanos(Long.MAX_VALUE))
        : GoDuration.format(left);
  }
}
