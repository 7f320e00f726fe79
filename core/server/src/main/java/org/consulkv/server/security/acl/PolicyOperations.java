package org.consulkv.server.security.acl;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.state.Indexed;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.radix.WatchSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The operations on policies.
public final class PolicyOperations {
  private static final Logger LOG = LoggerFactory.getLogger(PolicyOperations.class);

  private PolicyOperations() {}

  /// Logs and returns the rules of a written policy that have no effect.
  public static List<RuleWarning> logWarnings(Policy policy) {
    List<RuleWarning> warnings = RuleReview.of(policy.rules()).warnings();
    for (RuleWarning warning : warnings) {
      LOG.atWarn()
          .addKeyValue("policy", policy.name())
          .addKeyValue("warning", warning.text())
          .log("part of an ACL policy has no effect");
    }
    return warnings;
  }

  private static String builtIn(AclId id) {
    return id.equals(Policy.GLOBAL_MANAGEMENT)
        ? "the builtin global-management policy"
        : "the builtin/global-read-only policy";
  }

  /// A policy as a client sends it. Texts that it left out are empty.
  ///
  /// @param datacenters where it is valid; empty for everywhere
  public record NewPolicy(
      String id, String name, String description, String rules, List<String> datacenters) {
    private void reviewRules(Context context) {
      RuleReview.of(rules).requireEffectiveDenials(context.aclSettings().allowByDefault());
    }

    private Policy validated(AclId chosen) {
      EntryValidator.datacenters(datacenters);
      return new Policy(chosen, name, description, rules, datacenters, 0, 0);
    }
  }

  public record Create(NewPolicy policy) implements AclWrite.Global<Policy> {
    @Override
    public void validate() {
      if (!policy.id().isEmpty()) {
        throw AclWrite.badRequest("Cannot specify the ID when creating a new policy");
      }
    }

    @Override
    public CompletableFuture<Policy> run(Context context) {
      String name = policy.name();
      if (AclQueries.policy(context.snapshot(), WatchSet.NONE, name).value().isPresent()) {
        throw ApiException.refused(
            "Invalid Policy: A Policy with Name \"" + name + "\" already exists");
      }
      EntryValidator.policyName(name, false);
      policy.reviewRules(context);
      return AclWrite.store(context, policy.validated(AclWrite.newId(context)), true);
    }
  }

  public record Update(AclId id, NewPolicy policy) implements AclWrite.Global<Policy> {
    @Override
    public void validate() {
      AclWrite.requireSameId(id, policy.id(), "Policy ID");
    }

    @Override
    public CompletableFuture<Policy> run(Context context) {
      Policy before =
          AclQueries.policy(context.snapshot(), WatchSet.NONE, id)
              .value()
              .orElseThrow(() -> ApiException.refused("cannot find policy " + id));
      if (Policy.isBuiltIn(id)) {
        if (!policy.rules().equals(before.rules())) {
          throw ApiException.refused("Changing the Rules for " + builtIn(id) + " is not permitted");
        }
        if (!policy.datacenters().equals(before.datacenters())) {
          throw ApiException.refused(
              "Changing the Datacenters of " + builtIn(id) + " is not permitted");
        }
      }
      EntryValidator.policyName(policy.name(), Policy.isBuiltIn(id));
      if (!policy.rules().equals(before.rules())) {
        policy.reviewRules(context);
      }
      return AclWrite.store(context, policy.validated(id), false);
    }
  }

  public record Delete(AclId id) implements AclWrite.Global<Void> {
    @Override
    public CompletableFuture<Void> run(Context context) {
      if (Policy.isBuiltIn(id)) {
        throw ApiException.refused("Delete operation not permitted on " + builtIn(id));
      }
      AclWrite.requireExisting(AclQueries.policy(context.snapshot(), WatchSet.NONE, id), "policy");
      return AclWrite.delete(context, new AclCommand.DeletePolicy(id));
    }
  }

  public record Get(AclId id) implements AclRead.OfGrants<Optional<Policy>> {
    @Override
    public Indexed<Optional<Policy>> evaluate(ReadContext context) {
      return AclQueries.policy(context.snapshot(), context.watches(), id);
    }
  }

  public record Named(String name) implements AclRead.OfGrants<Optional<Policy>> {
    @Override
    public Indexed<Optional<Policy>> evaluate(ReadContext context) {
      return AclQueries.policy(context.snapshot(), context.watches(), name);
    }
  }

  public record All() implements AclRead.OfGrants<List<Policy>> {
    @Override
    public Indexed<List<Policy>> evaluate(ReadContext context) {
      return AclQueries.policies(context.snapshot(), context.watches());
    }
  }
}
