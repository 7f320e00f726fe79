package org.consulkv.http.acl;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.text.FoldedName;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.ResponseFormat;
import org.consulkv.ports.Clock;
import org.consulkv.server.access.ResultFilter;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.AclQueries.TokenFilter;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.acl.Token;
import org.consulkv.state.radix.WatchSet;

/// The questions about tokens.
final class TokenReads {
  private static final ResponseFormat<List<TokenView>> ONE = ResponseFormat.first(AclJson::token);
  private static final ResponseFormat<List<TokenView>> LIST = ResponseFormat.list(AclJson::token);
  private static final ResponseFormat<List<ExpandedToken>> EXPANDED =
      ResponseFormat.first(ExpandedToken::write);

  /// Hides secrets from callers without write permission.
  static final ResultFilter<List<TokenView>> HIDES_SECRETS =
      new ResultFilter<>(
          AclRequests::mayWrite,
          (_, tokens) -> tokens.stream().map(TokenView::withoutSecret).toList());

  static final ResultFilter<List<ExpandedToken>> HIDES_EXPANDED =
      new ResultFilter<>(
          AclRequests::mayWrite,
          (_, tokens) -> tokens.stream().map(ExpandedToken::withoutSecret).toList());

  private TokenReads() {}

  record ByAccessor(AclId accessor, boolean pretty)
      implements BlockingQuery<ReadResult<List<TokenView>>> {
    @Override
    public Indexed<ReadResult<List<TokenView>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<Token>> found = AclQueries.token(snapshot, watches, accessor);
      return AclReads.required(found, token -> TokenView.of(snapshot, token, true), ONE, pretty);
    }
  }

  /// The caller's own token. An expired one counts as missing.
  record BySecret(String secret, Clock clock, boolean pretty)
      implements BlockingQuery<ReadResult<List<TokenView>>> {
    @Override
    public Indexed<ReadResult<List<TokenView>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<Token>> found = AclQueries.tokenBySecret(snapshot, watches, secret);
      Optional<Token> valid = found.value().filter(token -> !token.isExpired(clock.now()));
      return AclReads.required(
          new Indexed<>(found.index(), valid),
          token -> TokenView.of(snapshot, token, true),
          ONE,
          pretty);
    }

    @Override
    public String toString() {
      return "BySecret[hidden]";
    }
  }

  /// A token with the content of everything that it is linked to.
  ///
  /// @param agent the agent that answers
  record Expanded(AclId accessor, AgentPolicy agent, boolean pretty)
      implements BlockingQuery<ReadResult<List<ExpandedToken>>> {
    @Override
    public Indexed<ReadResult<List<ExpandedToken>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<Token>> found = AclQueries.token(snapshot, watches, accessor);
      return AclReads.required(found, token -> expand(snapshot, token), EXPANDED, pretty);
    }

    private ExpandedToken expand(Snapshot snapshot, Token token) {
      TokenView view = TokenView.of(snapshot, token, true);
      List<RoleView> roles =
          view.roles().stream().map(role -> RoleView.of(snapshot, role)).toList();
      List<Policy> policies =
          Stream.concat(
                  view.policies().stream(),
                  roles.stream().flatMap(role -> role.policies().stream()))
              .distinct()
              .toList();
      return new ExpandedToken(view, policies, roles, agent);
    }
  }

  record ExpandedToken(
      TokenView view, List<Policy> policies, List<RoleView> roles, AgentPolicy agent) {
    ExpandedToken withoutSecret() {
      return new ExpandedToken(view.withoutSecret(), policies, roles, agent);
    }

    static void write(JsonGenerator json, ExpandedToken token) throws IOException {
      json.writeStartObject();
      AclJson.tokenFields(json, token.view());
      json.writeArrayFieldStart("ExpandedPolicies");
      for (Policy policy : token.policies()) {
        AclJson.policy(json, policy);
      }
      json.writeEndArray();
      json.writeArrayFieldStart("ExpandedRoles");
      for (RoleView role : token.roles()) {
        AclJson.role(json, role);
      }
      json.writeEndArray();
      json.writeStringField("AgentACLDefaultPolicy", token.agent().defaultPolicy());
      json.writeStringField("AgentACLDownPolicy", token.agent().downPolicy());
      json.writeStringField("ResolvedByAgent", token.agent().node());
      json.writeEndObject();
    }
  }

  /// @param service only tokens with an identity for this service; empty for all
  record All(TokenFilter filter, String service, boolean pretty)
      implements BlockingQuery<ReadResult<List<TokenView>>> {
    @Override
    public Indexed<ReadResult<List<TokenView>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<Token>> found = AclQueries.tokens(snapshot, watches, filter);
      List<TokenView> views = new ArrayList<>();
      for (Token token : found.value()) {
        if (service.isEmpty() || isFor(token)) {
          views.add(TokenView.of(snapshot, token, true));
        }
      }
      return AclReads.answer(found.index(), views, LIST, pretty);
    }

    private boolean isFor(Token token) {
      return token.grants().services().stream().anyMatch(it -> FoldedName.same(it.name(), service));
    }
  }
}
