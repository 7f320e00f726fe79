package org.consulkv.http.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.consulkv.http.call.Headers;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Role;
import org.consulkv.state.radix.WatchSet;

/// The questions about policies, roles, auth methods and binding rules. Answers about one entry
/// hold a list of at most one.
final class AclReads {
  private static final ResponseFormat<List<Policy>> POLICY = ResponseFormat.first(AclJson::policy);
  private static final ResponseFormat<List<Policy>> POLICIES =
      ResponseFormat.list(AclJson::listedPolicy);
  private static final ResponseFormat<List<RoleView>> ROLE = ResponseFormat.first(AclJson::role);
  private static final ResponseFormat<List<RoleView>> ROLES = ResponseFormat.list(AclJson::role);
  private static final ResponseFormat<List<AuthMethod>> METHOD =
      ResponseFormat.first(AclJson::authMethod);
  private static final ResponseFormat<List<AuthMethod>> METHODS =
      ResponseFormat.list(AclJson::listedAuthMethod);
  private static final ResponseFormat<List<BindingRule>> RULE =
      ResponseFormat.first(AclJson::bindingRule);
  private static final ResponseFormat<List<BindingRule>> RULES =
      ResponseFormat.list(AclJson::bindingRule);

  private AclReads() {}

  /// The answer about a token or policy that does not exist: 403, as for an unknown secret.
  private record Missing<T>() implements ResponseFormat<T> {
    @Override
    public int status(T value) {
      return 403;
    }

    @Override
    public byte[] headers(T value) {
      return Headers.PLAIN_TEXT;
    }

    @Override
    public long expectedBytes(T value) {
      return 16;
    }

    @Override
    public void write(T value, boolean pretty, OutputStream out) throws IOException {
      out.write(AclRequests.NOT_FOUND.getBytes(UTF_8));
    }
  }

  /// An entry as it is shown, or 403 if it does not exist.
  static <T, V> Indexed<ReadResult<List<V>>> required(
      Indexed<Optional<T>> found,
      Function<T, V> view,
      ResponseFormat<List<V>> format,
      boolean pretty) {
    return answer(
        found.index(),
        found.value().map(view).stream().toList(),
        found.value().isEmpty() ? new Missing<>() : format,
        pretty);
  }

  static <T> Indexed<ReadResult<List<T>>> answer(
      long index, List<T> found, ResponseFormat<List<T>> format, boolean pretty) {
    return new Indexed<>(index, new ReadResult<>(found, format, pretty));
  }

  record PolicyById(AclId id, boolean pretty) implements BlockingQuery<ReadResult<List<Policy>>> {
    @Override
    public Indexed<ReadResult<List<Policy>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return required(AclQueries.policy(snapshot, watches, id), it -> it, POLICY, pretty);
    }
  }

  record PolicyByName(String name, boolean pretty)
      implements BlockingQuery<ReadResult<List<Policy>>> {
    @Override
    public Indexed<ReadResult<List<Policy>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return required(AclQueries.policy(snapshot, watches, name), it -> it, POLICY, pretty);
    }
  }

  record Policies(boolean pretty) implements BlockingQuery<ReadResult<List<Policy>>> {
    @Override
    public Indexed<ReadResult<List<Policy>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Policy>> found = AclQueries.policies(snapshot, watches);
      return answer(found.index(), found.value(), POLICIES, pretty);
    }
  }

  record RoleById(AclId id, boolean pretty) implements BlockingQuery<ReadResult<List<RoleView>>> {
    @Override
    public Indexed<ReadResult<List<RoleView>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return role(snapshot, AclQueries.role(snapshot, watches, id), pretty);
    }
  }

  record RoleByName(String name, boolean pretty)
      implements BlockingQuery<ReadResult<List<RoleView>>> {
    @Override
    public Indexed<ReadResult<List<RoleView>>> evaluate(Snapshot snapshot, WatchSet watches) {
      return role(snapshot, AclQueries.role(snapshot, watches, name), pretty);
    }
  }

  private static Indexed<ReadResult<List<RoleView>>> role(
      Snapshot snapshot, Indexed<Optional<Role>> found, boolean pretty) {
    return answer(found.index(), views(snapshot, found.value().stream().toList()), ROLE, pretty);
  }

  private static List<RoleView> views(Snapshot snapshot, List<Role> roles) {
    return roles.stream().map(role -> RoleView.of(snapshot, role)).toList();
  }

  /// @param policy only roles that are linked to it, if present
  record Roles(Optional<AclId> policy, boolean pretty)
      implements BlockingQuery<ReadResult<List<RoleView>>> {
    @Override
    public Indexed<ReadResult<List<RoleView>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Role>> found = AclQueries.roles(snapshot, watches, policy);
      return answer(found.index(), views(snapshot, found.value()), ROLES, pretty);
    }
  }

  record OneAuthMethod(String name, boolean pretty)
      implements BlockingQuery<ReadResult<List<AuthMethod>>> {
    @Override
    public Indexed<ReadResult<List<AuthMethod>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<AuthMethod>> found = AclQueries.authMethod(snapshot, watches, name);
      return answer(found.index(), found.value().stream().toList(), METHOD, pretty);
    }
  }

  record AuthMethods(boolean pretty) implements BlockingQuery<ReadResult<List<AuthMethod>>> {
    @Override
    public Indexed<ReadResult<List<AuthMethod>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<AuthMethod>> found = AclQueries.authMethods(snapshot, watches);
      return answer(found.index(), found.value(), METHODS, pretty);
    }
  }

  record OneBindingRule(AclId id, boolean pretty)
      implements BlockingQuery<ReadResult<List<BindingRule>>> {
    @Override
    public Indexed<ReadResult<List<BindingRule>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<BindingRule>> found = AclQueries.bindingRule(snapshot, watches, id);
      return answer(found.index(), found.value().stream().toList(), RULE, pretty);
    }
  }

  /// @param authMethod only the rules of this method; empty for all
  record BindingRules(String authMethod, boolean pretty)
      implements BlockingQuery<ReadResult<List<BindingRule>>> {
    @Override
    public Indexed<ReadResult<List<BindingRule>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<BindingRule>> found = AclQueries.bindingRules(snapshot, watches, authMethod);
      return answer(found.index(), found.value(), RULES, pretty);
    }
  }
}
