package org.consulkv.state.query;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.state.ImmutableCopies;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// A stored search for healthy instances of a service.
///
/// @param name the name by which it can be executed instead of its id; empty if it has none, or if
///   it is the template for all names
/// @param session the session whose end removes it; empty if there is none
/// @param token the ACL token that executes it; empty for the caller's token
/// @param dnsTtl TTL of its DNS answers as a Go duration; empty for the TTL of the service
public record PreparedQuery(
    QueryId id,
    String name,
    String session,
    String token,
    ServiceQuery service,
    String dnsTtl,
    Template template,
    long createIndex,
    long modifyIndex) {

  /// Which instances to return.
  ///
  /// @param ignoreCheckIds checks whose status is ignored; null if not given
  /// @param near the node to sort by, `_agent` or `_ip`; empty for random order
  /// @param tags tags that an instance must have, or must not have if they start with `!`; null if
  ///   not given
  /// @param nodeMeta null if not given
  /// @param serviceMeta null if not given
  /// @param connect whether to return only instances in the service mesh
  public record ServiceQuery(
      String service,
      Failover failover,
      boolean onlyPassing,
      @Nullable List<String> ignoreCheckIds,
      String near,
      @Nullable List<String> tags,
      @Nullable Map<String, String> nodeMeta,
      @Nullable Map<String, String> serviceMeta,
      boolean connect) {
    public ServiceQuery {
      ignoreCheckIds = ImmutableCopies.copy(ignoreCheckIds);
      tags = ImmutableCopies.copy(tags);
      nodeMeta = ImmutableCopies.ordered(nodeMeta);
      serviceMeta = ImmutableCopies.ordered(serviceMeta);
    }

    /// All healthy instances of a service.
    public static ServiceQuery of(String service) {
      return new ServiceQuery(service, Failover.NONE, false, null, "", null, null, null, false);
    }
  }

  /// Where to search if no local instance matches.
  ///
  /// @param nearestN how many of the nearest datacenters to ask
  /// @param datacenters the datacenters to ask after those; null if not given
  /// @param targets peers and datacenters in the order in which to ask them, instead of the other
  ///   two; null if not given
  public record Failover(
      int nearestN, @Nullable List<String> datacenters, @Nullable List<FailoverTarget> targets) {
    public static final Failover NONE = new Failover(0, null, null);

    public Failover {
      datacenters = ImmutableCopies.copy(datacenters);
      targets = ImmutableCopies.copy(targets);
    }
  }

  /// A cluster peer or another datacenter; the other component is empty.
  public record FailoverTarget(String peer, String datacenter) {}

  /// Makes the query match every name that starts with its own.
  ///
  /// @param type [#NAME_PREFIX_MATCH], or empty if the query is not a template
  /// @param regexp matches the name to provide the groups of `${match(N)}`; may be empty
  /// @param removeEmptyTags whether to leave out tags that are empty after the substitution
  public record Template(String type, String regexp, boolean removeEmptyTags) {
    public static final Template NONE = new Template("", "", false);

    /// The only type.
    public static final String NAME_PREFIX_MATCH = "name_prefix_match";
  }

  public PreparedQuery withId(QueryId other) {
    return new PreparedQuery(
        other, name, session, token, service, dnsTtl, template, createIndex, modifyIndex);
  }

  public PreparedQuery withToken(String other) {
    return new PreparedQuery(
        id, name, session, other, service, dnsTtl, template, createIndex, modifyIndex);
  }

  public boolean isTemplate() {
    return !template.type().isEmpty();
  }

  /// The session whose end removes the query.
  Optional<SessionId> owner() {
    return SessionId.parse(session);
  }

  /// The same query with another search.
  public PreparedQuery with(ServiceQuery other) {
    return new PreparedQuery(
        id, name, session, token, other, dnsTtl, template, createIndex, modifyIndex);
  }

  PreparedQuery withIndexes(long created, long modified) {
    return new PreparedQuery(
        id, name, session, token, service, dnsTtl, template, created, modified);
  }
}
