package org.consulkv.server.security.acl;

import java.util.Optional;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Denial;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PortableRules;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;

/// The reads with which secondary datacenters get the tokens, policies and roles of the primary
/// one. They are sent as default reads, so a replica never returns to an older state.
public final class ReplicationReads {
  private ReplicationReads() {}

  /// The permission of the replication token.
  public static Permission toReplicate(Access access) {
    return Permission.of(Resource.ACL, access)
        .deniedWith(Denial.PHRASE + ": the replication token lacks acl:" + access.word());
  }

  private static void requirePrimary(AclSettings settings) {
    ApiException.refuseUnless(
        settings.enabled() && settings.secondary().isEmpty(),
        "datacenter \""
            + settings.datacenter()
            + "\" is not a primary datacenter with ACLs enabled");
  }

  /// The changes that a replica lacks. If there are any, the index of the result is above that of
  /// the state, so that a blocking query does not wait.
  ///
  /// @param withTokens whether the replica stores global tokens. Their secrets require `acl:write`,
  ///   as in the HTTP API
  public record Compare(ReplicaDigest replica, boolean withTokens) implements AclRead<Changes> {
    @Override
    public Permission permission(Context context) {
      requirePrimary(context.aclSettings());
      return toReplicate(withTokens ? Access.WRITE : Access.READ);
    }

    @Override
    public Indexed<Changes> evaluate(ReadContext context) {
      Snapshot state = context.snapshot();
      long lastChange = AclQueries.lastChange(state, context.watches());
      Changes changes = replica.changesTo(state, withTokens);
      return state.indexed(changes.command().isEmpty() ? lastChange : state.index() + 1, changes);
    }
  }

  /// @param complete false if more changes exist than fit into one command
  public record Changes(AclCommand.Replicate command, boolean complete, Indexes indexes) {}

  /// The indexes of the primary datacenter's tables.
  public record Indexes(long policies, long roles, long tokens) {}

  /// Resolves a global token; empty if there is none. The secret is the only permission needed.
  ///
  /// @param datacenter where the token is used
  /// @param allowByDefault the default policy of that datacenter
  public record FindToken(String secret, String datacenter, boolean allowByDefault)
      implements AclRead<Optional<GlobalToken>> {
    /// Requests with priority need their token too.
    @Override
    public boolean hasPriority(Context context) {
      return true;
    }

    @Override
    public Permission permission(Context context) {
      requirePrimary(context.aclSettings());
      return Permission.NONE;
    }

    @Override
    public Indexed<Optional<GlobalToken>> evaluate(ReadContext context) {
      Clock clock = context.clock();
      return AclQueries.tokenBySecret(context.snapshot(), context.watches(), secret)
          .map(found ->
              found
                  .filter(token -> !token.local() && !token.isExpired(clock.now()))
                  .map(token -> new GlobalToken(token, rules(context.snapshot(), clock))));
    }

    private PortableRules rules(Snapshot state, Clock clock) {
      var settings = new AclSettings(true, allowByDefault, datacenter, "");
      try {
        return PortableRules.of(
            new AclResolver(clock, settings).resolve(state, secret).authorizer());
      } catch (ApiException _) {
        // A policy cannot be parsed. An error would make the caller apply its down policy.
        return PortableRules.NOTHING;
      }
    }

    @Override
    public String toString() {
      return "FindToken[datacenter=" + datacenter + "]";
    }
  }

  /// A token and its permissions in the calling datacenter.
  public record GlobalToken(Token token, PortableRules permissions) {}
}
