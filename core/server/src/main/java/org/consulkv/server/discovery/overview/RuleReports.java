package org.consulkv.server.discovery.overview;

import static org.consulkv.server.format.json.FieldOption.OMIT_NULL;
import static org.consulkv.server.format.json.JsonTypes.INT32;
import static org.consulkv.server.format.json.JsonTypes.TEXT;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Placement;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.format.json.JsonMapping;
import org.consulkv.server.format.json.JsonType;
import org.consulkv.server.security.acl.AclResolver;
import org.consulkv.server.security.acl.RuleParser;
import org.consulkv.server.security.acl.RuleReview;
import org.consulkv.server.security.acl.RuleWarning;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The operations that explain ACL rules.
public final class RuleReports {
  private static final JsonType<List<Rule>> RULES =
      JsonMapping.of(Rule.class)
          .field("Resource", TEXT.from(Resource::word))
          .field("Name")
          .field("Prefix")
          .field("Access", TEXT.from(Access::word))
          .list();

  private RuleReports() {}

  /// Either an error, or the merged rules and the warnings.
  ///
  /// @param lines the line of the error, or of each warning; 0 for none
  public record Parsed(
      @Nullable String error,
      @Nullable List<Rule> rules,
      @Nullable List<String> warnings,
      List<Integer> lines) {
    public static final JsonMapping<Parsed> JSON =
        JsonMapping.of(Parsed.class)
            .field("Error", OMIT_NULL)
            .field("Rules", RULES, OMIT_NULL)
            .field("Warnings", OMIT_NULL)
            .field("Lines", INT32.list());
  }

  /// Parses the rules of a policy. Invalid rules are a result and not a failure.
  public record Parse(String text) implements Action<Parsed> {
    @Override
    public Placement placement() {
      return Placement.HEALTHY_SERVER;
    }

    @Override
    public Permission permission(Context context) {
      return Permission.ACL_READ;
    }

    @Override
    public CompletableFuture<Parsed> run(Context context) {
      Parsed parsed;
      try {
        Authorizer merged = Authorizer.of(RuleParser.parse(text), false);
        RuleReview review = RuleReview.of(text);
        review.requireEffectiveDenials(context.aclSettings().allowByDefault());
        List<RuleWarning> warnings = review.warnings();
        parsed =
            new Parsed(
                null,
                sorted(merged),
                warnings.stream().map(RuleWarning::text).toList(),
                warnings.stream().map(RuleWarning::line).toList());
      } catch (RuleParser.InvalidRules e) {
        parsed = new Parsed(e.getMessage(), null, null, List.of(e.line()));
      }
      return CompletableFuture.completedFuture(parsed);
    }
  }

  /// @param access the highest access to each kind of resource
  public record Effective(String defaultPolicy, List<Rule> rules, Map<String, String> access) {
    public static final JsonMapping<Effective> JSON =
        JsonMapping.of(Effective.class)
            .field("DefaultPolicy")
            .field("Rules", RULES)
            .field("Access");
  }

  /// The merged rules of a token, and its access to the resources with a name. It watches nothing.
  public record OfToken(String accessor, String name) implements Read<Effective> {
    @Override
    public Permission permission(Context context) {
      return Permission.ACL_READ;
    }

    @Override
    public Indexed<Effective> evaluate(ReadContext context) {
      Snapshot snapshot = context.snapshot();
      Token token =
          AclId.parse(accessor)
              .flatMap(id -> AclQueries.token(snapshot, WatchSet.NONE, id).value())
              .orElseThrow(
                  () -> new ApiException(ErrorKind.NOT_FOUND, "No token has this accessor ID"));
      Authorizer rules =
          context.capability(AclResolver.class).resolve(snapshot, token.secret()).authorizer();
      Map<String, String> access = new LinkedHashMap<>();
      for (Resource resource : Resource.values()) {
        access.put(resource.word(), highest(rules, resource, name).word());
      }
      return new Indexed<>(
          snapshot.index(),
          new Effective(rules.allowsByDefault() ? "allow" : "deny", sorted(rules), access));
    }

    @Override
    public ResultFilter<Effective> filter() {
      return ResultFilter.none();
    }
  }

  private static Access highest(Authorizer authorizer, Resource resource, String name) {
    return Stream.of(Access.WRITE, Access.LIST, Access.READ)
        .filter(access -> authorizer.allows(resource, access, name))
        .findFirst()
        .orElse(Access.DENY);
  }

  private static List<Rule> sorted(Authorizer authorizer) {
    return authorizer.rules().stream().sorted().toList();
  }
}
