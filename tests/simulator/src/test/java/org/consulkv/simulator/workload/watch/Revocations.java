package org.consulkv.simulator.workload.watch;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.digest.Sha256;
import org.consulkv.cache.view.Views;
import org.consulkv.runtime.Agent;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.consulkv.simulator.cluster.AgentProcess;
import org.consulkv.simulator.cluster.ClusterSettings;
import org.consulkv.simulator.cluster.Node;
import org.consulkv.simulator.http.Reply;
import org.consulkv.simulator.http.Request;
import org.consulkv.simulator.machine.SimulationRandom;
import org.consulkv.simulator.machine.World;
import org.consulkv.simulator.workload.Caller;
import org.consulkv.simulator.workload.Callers;
import org.consulkv.simulator.workload.Workload;
import org.consulkv.state.Snapshot;
import org.consulkv.state.acl.AclQueries;
import org.consulkv.state.acl.Policy;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvTable;
import org.consulkv.state.radix.WatchSet;
import tools.jackson.databind.node.JsonNodeFactory;

/// Tokens that an administrator narrows, widens and deletes while callers read and write with them.
/// `docs/reference/security.md` says when that takes effect:
///
/// - **Reads, caches and streams.** A [Watcher] gets only what its token could read in one state.
///   So nothing that was written after a revocation reaches it, and it gets status 403 as early as
///   it would have to see any other change.
/// - **Writes.** One that is sent after the revocation was acknowledged is never applied.
/// - **A client agent's own endpoints** accept the token for `acl.token_ttl` longer, and by
///   `acl.down_policy` while the agent gets no answer about it.
/// - **A client agent's cache** has nothing for an outage that the token could not read
///   `acl.token_ttl` ago, also if nobody has used the token since.
///
/// A restore can bring a token back, which the committed states show like any other change.
public final class Revocations implements Workload {
  private static final Duration TOKEN_TTL = Duration.ofSeconds(5);

  /// How long an agent applies its down policy after a failed call.
  private static final Duration DOWN_TIME = Duration.ofSeconds(5);

  private static final String WRITTEN = "revoked-writes/";
  private static final String POLICY = "revocations";

  private final WatchedData data = new WatchedData("revoked");
  private final Map<String, Predicate<String>> readableByRules = new LinkedHashMap<>();
  private final List<RevocableToken> tokens = new ArrayList<>();
  private final List<Write> writes = new ArrayList<>();
  private final List<IdleRead> idleReads = new ArrayList<>();
  private Optional<CommittedStates> committed = Optional.empty();
  private Optional<LeaderContact> leaderContact = Optional.empty();
  private long acknowledgedState;

  private enum Situation {
    BLOCKING_QUERY_ENDED_BY_REVOCATION,
    STREAM_ENDED_BY_REVOCATION,
    /// A stale or cached read has returned rows of a token that was deleted before.
    READ_WITH_DELETED_TOKEN,
    /// A write was authorized before a revocation, and applied after it.
    WRITE_OVERTAKEN_BY_REVOCATION,
    WRITE_REFUSED_AFTER_REVOCATION,
    AGENT_ACCEPTED_DELETED_TOKEN,
    DELETED_TOKEN_RESTORED,
    CACHE_DROPPED_IDLE_TOKEN
  }

  /// @param sentState that of the last change of permissions that was acknowledged before it
  private record Write(RevocableToken token, Key key, long sentState) {}

  private record IdleRead(RevocableToken token, Node agent, String key) {}

  public Revocations() {
    String key = data.keys().getFirst();
    String node = data.nodes().getFirst();
    readableByRules.put(
        data.rules("read") + " key_prefix \"" + WRITTEN + "\" { policy = \"write\" }", _ -> true);
    readableByRules.put(
        data.rules("read")
            + " key \"%s\" { policy = \"deny\" } node \"%s\" { policy = \"deny\" }"
                .formatted(key, node),
        name -> !name.equals(key) && !name.equals(node) && !name.startsWith(WRITTEN));
    readableByRules.put("key \"" + key + "\" { policy = \"read\" }", key::equals);
  }

  @Override
  public ClusterSettings adjust(ClusterSettings chosen) {
    return chosen
        .withAcl(true)
        .withConfig("acl { token_ttl = \"" + TOKEN_TTL.toSeconds() + "s\" }");
  }

  @Override
  public boolean toleratesRestores() {
    return true;
  }

  @Override
  public String rules() {
    return data.rules("write") + " acl = \"write\"";
  }

  @Override
  public Enum<?>[] situations() {
    return Stream.of(Situation.values(), WatchSituation.values())
        .flatMap(Stream::of)
        .toArray(Enum<?>[]::new);
  }

  @Override
  public void start(Callers callers, Caller operator) {
    SimulationRandom random = operator.random();
    var context = new Follower.Context(callers, operator);
    committed = Optional.of(context.states());
    leaderContact = Optional.of(context.contact());
    String policy =
        operator
            .require(Request.put("/v1/acl/policy", policy(allRules().getFirst())))
            .json()
            .path("ID")
            .asString();
    tokens.add(createToken(operator));
    List<Query> queries =
        Stream.generate(() -> data.anyQuery(random)).limit(random.between(1, 4)).toList();
    callers.repeat("revoked-data", 1, data::change);
    callers.repeat("revoker", 1, caller -> administer(caller, policy));
    callers.repeat("revoked-writer", 1, this::write);
    callers.repeat("revoked-local", 1, caller -> askAgent(caller, context.contact()));
    callers.repeat("revoked-idle", 1, this::readOnce);
    callers.repeat(
        "revoked",
        random.between(2, 6),
        caller ->
            new Watcher(caller, context, caller.random().pick(queries), recentToken(caller))
                .follow(caller.random().between(Duration.ofSeconds(5), Duration.ofSeconds(40))));
  }

  private CommittedStates states() {
    return committed.orElseThrow();
  }

  private List<String> allRules() {
    return List.copyOf(readableByRules.keySet());
  }

  private static Optional<String> rulesIn(Snapshot state) {
    return AclQueries.policy(state, WatchSet.NONE, POLICY).value().map(Policy::rules);
  }

  private static String policy(String rules) {
    return JsonNodeFactory.instance.objectNode().put("Name", POLICY).put("Rules", rules).toString();
  }

  /// Each request is sent once. The committed states show whether it had its effect.
  private void administer(Caller administrator, String policy) {
    SimulationRandom random = administrator.random();
    administrator.sleep(random.between(Duration.ofSeconds(1), Duration.ofSeconds(12)));
    if (random.chance(0.5)) {
      String rules = allRules().get(random.pick(List.of(0, 0, 1, 2)));
      change(
          administrator,
          Request.put("/v1/acl/policy/" + policy, policy(rules)),
          state -> rulesIn(state).equals(Optional.of(rules)));
    } else {
      RevocableToken replaced = tokens.getLast();
      tokens.add(createToken(administrator));
      change(
          administrator,
          Request.delete("/v1/acl/token/" + replaced.accessor),
          state -> !replaced.exists(state));
    }
  }

  private void change(Caller administrator, Request request, Predicate<Snapshot> effect) {
    long sentState = states().latest();
    if (administrator.send(request).isOk()) {
      long applied = states().first(sentState, effect).orElseThrow();
      // A request that had its effect already says nothing about the others in that state.
      acknowledgedState = applied > sentState ? applied : acknowledgedState;
    }
  }

  private RevocableToken createToken(Caller administrator) {
    var token = new RevocableToken(administrator);
    administrator.send(
        Request.put(
            "/v1/acl/token",
            """
            {"AccessorID": "%s", "SecretID": "%s", "Policies": [{"Name": "%s"}]}\
            """
                .formatted(token.accessor, token.secret, POLICY)));
    return token;
  }

  private RevocableToken recentToken(Caller caller) {
    return tokens.get(Math.max(0, tokens.size() - (caller.random().chance(0.7) ? 1 : 2)));
  }

  private void write(Caller writer) {
    String key = WRITTEN + writes.size();
    var write = new Write(recentToken(writer), Key.of(key), acknowledgedState);
    writes.add(write);
    Reply reply = writer.send(write.token.authorize(Request.put("/v1/kv/" + key, "")));
    if (reply.status() == 403) {
      writer.world().reached(Situation.WRITE_REFUSED_AFTER_REVOCATION);
    }
  }

  /// The list of an agent's checks needs no permission, but a token that exists.
  private void askAgent(Caller caller, LeaderContact contact) {
    RevocableToken token = recentToken(caller);
    Node agent = caller.random().pick(caller.cluster().nodes());
    long sentState = states().latest();
    Reply reply =
        caller.send(agent, token.authorize(Request.get("/v1/agent/checks")), Duration.ofSeconds(1));
    if (reply.isOk() && states().first(sentState, token::exists).isEmpty()) {
      caller.world().reached(Situation.AGENT_ACCEPTED_DELETED_TOKEN);
      if (!agent.isServer() && contact.mayHaveLostReply(DOWN_TIME)) {
        return;
      }
      long cachedNanos = agent.isServer() ? 0 : TOKEN_TTL.toNanos();
      long due = states().latestAt(contact.horizonNanos(agent).orElse(0) - cachedNanos);
      caller
          .world()
          .check(
              states().first(due, token::exists).isPresent(),
              "%s accepts a token that no state since %d has",
              agent,
              due);
    }
  }

  /// Fills the cache of a client agent with a token that is never used again.
  private void readOnce(Caller caller) {
    RevocableToken token = createToken(caller);
    Node agent = caller.random().pick(caller.cluster().clients());
    String key = caller.random().pick(data.keys());
    for (String target : List.of("/v1/kv/" + key, "/v1/catalog/services")) {
      caller.send(agent, token.authorize(Request.get(target + "?stale")), TOKEN_TTL);
    }
    if (cacheOf(agent).filter(token::hasViewsIn).isPresent()) {
      idleReads.add(new IdleRead(token, agent, key));
    }
    if (caller.random().chance(0.6)) {
      caller.send(Request.delete("/v1/acl/token/" + token.accessor));
    }
    caller.sleep(caller.random().between(Duration.ofSeconds(1), TOKEN_TTL));
  }

  private static Optional<Views> cacheOf(Node agent) {
    return agent.process().flatMap(AgentProcess::agent).map(Agent::views);
  }

  /// Waits until the client agents could ask about their tokens for a whole TTL. Few outages follow
  /// at such a moment, so this asks their caches what they would serve in one.
  private void judgeIdleReads(Caller operator) {
    World world = operator.world();
    long due = states().latest();
    long sinceNanos = world.nowNanos();
    long endNanos = sinceNanos + Duration.ofMinutes(1).toNanos();
    while (world.nowNanos() - sinceNanos < TOKEN_TTL.toNanos()) {
      world.check(world.nowNanos() < endNanos, "the client agents have no lasting contact");
      LeaderContact contact = leaderContact.orElseThrow();
      if (contact.mayHaveLostReply(DOWN_TIME)
          || idleReads.stream().anyMatch(read -> contact.horizonNanos(read.agent).isEmpty())) {
        sinceNanos = world.nowNanos();
      }
      operator.sleep(Duration.ofMillis(500));
    }
    idleReads.forEach(read -> judge(read, due, world));
  }

  private void judge(IdleRead read, long due, World world) {
    Views cache = cacheOf(read.agent).orElseThrow();
    boolean exists = states().first(due, read.token::exists).isPresent();
    boolean mayRead = states().first(due, it -> read.token.mayRead(it, read.key)).isPresent();
    boolean hasKey =
        cache
            .peek(new KeySubject(Key.of(read.key), false), "", read.token.secret)
            .filter(view -> !view.value().isEmpty())
            .isPresent();
    world.check(
        (exists || !read.token.hasViewsIn(cache)) && (mayRead || !hasKey),
        "%s caches answers for a token that may not read them in any state since %d",
        read.agent,
        due);
    if (!exists) {
      world.reached(Situation.CACHE_DROPPED_IDLE_TOKEN);
    }
  }

  @Override
  public void judge(Caller operator) {
    writes.forEach(write -> judge(write, operator.world()));
    judgeIdleReads(operator);
    if (tokens.stream().anyMatch(RevocableToken::wasRestored)) {
      operator.world().reached(Situation.DELETED_TOKEN_RESTORED);
    }
  }

  private void judge(Write write, World world) {
    OptionalLong applied =
        states()
            .first(
                write.sentState, it -> it.first(KvTable.ID, write.key, WatchSet.NONE).isPresent());
    if (applied.isPresent()) {
      long permitted =
          states().first(write.sentState, write.token::mayWrite).orElse(Long.MAX_VALUE);
      world.check(
          permitted < applied.getAsLong(),
          "%s was sent after state %d and applied at %d, with a token that was revoked all that"
              + " time",
          write.key,
          write.sentState,
          applied.getAsLong());
      if (!write.token.mayWrite(states().get(applied.getAsLong()))) {
        world.reached(Situation.WRITE_OVERTAKEN_BY_REVOCATION);
      }
    }
  }

  private final class RevocableToken implements Watcher.Access {
    private final World world;
    private final String accessor;
    private final String secret;

    RevocableToken(Caller creator) {
      world = creator.world();
      accessor = creator.random().uuid().toString();
      secret = creator.random().uuid().toString();
    }

    @Override
    public Request authorize(Request request) {
      return request.withToken(secret);
    }

    boolean exists(Snapshot state) {
      return AclQueries.tokenBySecret(state, WatchSet.NONE, secret).value().isPresent();
    }

    @Override
    public Optional<Predicate<String>> readable(Snapshot state) {
      return rulesIn(state).filter(_ -> exists(state)).map(readableByRules::get);
    }

    boolean mayRead(Snapshot state, String name) {
      return readable(state).filter(names -> names.test(name)).isPresent();
    }

    boolean mayWrite(Snapshot state) {
      return mayRead(state, WRITTEN);
    }

    boolean hasViewsIn(Views cache) {
      Bytes hash = Bytes.owning(Sha256.of(secret.getBytes(UTF_8)));
      return cache.save(_ -> true).anyMatch(view -> view.tokenHash().equals(hash));
    }

    boolean wasRestored() {
      return states()
          .first(
              1,
              state ->
                  state.restoreIndex() == state.index()
                      && exists(state)
                      && !exists(states().get(state.index() - 1)))
          .isPresent();
    }

    @Override
    public void received(Content result, long state, boolean wasOpen, boolean isStream) {
      if (result.isDenied() && wasOpen) {
        world.reached(
            isStream
                ? Situation.STREAM_ENDED_BY_REVOCATION
                : Situation.BLOCKING_QUERY_ENDED_BY_REVOCATION);
      } else if (!result.isDenied() && !exists(states().get(states().latest()))) {
        world.reached(Situation.READ_WITH_DELETED_TOKEN);
      }
    }
  }
}
