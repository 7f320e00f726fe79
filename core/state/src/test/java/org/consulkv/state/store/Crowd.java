package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.consulkv.state.store.AimedCommands.HUB;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.acl.AclCommand;
import org.consulkv.state.acl.AclId;
import org.consulkv.state.acl.AuthMethod;
import org.consulkv.state.acl.BindingRule;
import org.consulkv.state.acl.Grants;
import org.consulkv.state.acl.Token;
import org.consulkv.state.activity.ActivityCommand;
import org.consulkv.state.activity.ActivityRetention;
import org.consulkv.state.agentless.AgentlessCheck;
import org.consulkv.state.agentless.AgentlessCommand;
import org.consulkv.state.agentless.AgentlessNode;
import org.consulkv.state.catalog.CatalogCommand;
import org.consulkv.state.catalog.Check;
import org.consulkv.state.catalog.Registrant;
import org.consulkv.state.catalog.Service;
import org.consulkv.state.configentry.ConfigCommand;
import org.consulkv.state.configentry.ConfigEntry;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Text;
import org.consulkv.state.history.HistoryCommand;
import org.consulkv.state.history.HistoryRetention;
import org.consulkv.state.kv.Binding;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExtendedKvCommand;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.kv.SyncCommand;
import org.consulkv.state.query.PreparedQuery;
import org.consulkv.state.query.QueryCommand;
import org.consulkv.state.query.QueryId;
import org.consulkv.state.radix.WatchSet;
import org.consulkv.state.restore.RestoreCommand;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.Session.Behavior;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;

/// States in which very many rows depend on one. That node, instance, check, prefix or auth method
/// has the name [AimedCommands#HUB], and that session has the ID [#HUB_ID], so a command of any
/// type can aim at it. Add a crowd when rows get a new way to depend on another.
enum Crowd {
  SESSIONS_OF_AN_AGENTLESS_CHECK(
      Builder::agentlessInstance,
      (state, i) -> {
        SessionId session =
            state.session(i + 1, AgentlessNode.NAME, "Ж".repeat(256), Behavior.RELEASE);
        IntStream.range(0, 16).forEach(lock -> state.lock(key(16 * i + lock), session));
      }),
  LOCKS_OF_A_SESSION(
      state -> state.hubSession(Behavior.RELEASE),
      (state, i) -> state.lock(key(i), Builder.HUB_SESSION)),
  EPHEMERAL_KEYS(
      state -> state.hubSession(Behavior.DELETE).history(),
      (state, i) -> state.lock(key(i), Builder.HUB_SESSION)),
  EPHEMERAL_KEYS_WITH_LONG_NAMES(
      state -> state.hubSession(Behavior.DELETE).history(),
      (state, i) -> {
        state.lock(Key.of(HUB + i + "\0".repeat(5000)), Builder.HUB_SESSION);
        state.put(Key.of(HUB + i + "!"));
      }),
  EPHEMERAL_KEYS_WITH_FAILING_CHECKS(
      state -> state.hubSession(Behavior.DELETE).history(),
      (state, i) -> state.lock(key(i), Builder.HUB_SESSION).failOwnCheck(key(i))),
  KEYS(Builder::history, (state, i) -> state.put(key(i)).put(Key.of("other" + i))),
  EXPIRED_KEYS_BESIDE_OTHERS(
      Builder::history, (state, i) -> state.expiring(key(i)).expiring(Key.of("other" + i))),
  TOMBSTONES(_ -> {}, (state, i) -> state.put(key(i)).apply(new KvCommand.Delete(key(i)))),
  LARGE_HISTORY(state -> state.history(1L << 30), (state, i) -> state.put(key(i))),
  LARGE_ACTIVITY_LOG(
      state -> state.hubSession(Behavior.RELEASE).activity(256 << 20),
      (state, i) ->
          state.lock(Key.of(HUB), state.session(i + 1, HUB, "", Behavior.RELEASE)).destroy(i + 1)),
  INSTANCES_OF_A_NODE(
      _ -> {},
      (state, i) ->
          state.register(
              Service.of(HUB, "s" + i, "s" + i, 1),
              TestStore.check(HUB, "c" + i, "s" + i, Check.CRITICAL))),
  INSTANCES_WITHOUT_CHECKS(
      _ -> {}, (state, i) -> state.register(Service.of(HUB, "s" + i, "s" + i, 1))),
  CHECKS_OF_A_RENAMED_INSTANCE(
      _ -> {},
      (state, i) ->
          state
              .register(
                  Service.of(HUB, HUB, "s", 1), TestStore.check(HUB, "c" + i, HUB, Check.PASSING))
              .register(Service.of(HUB, HUB, "語".repeat(1024), 1))),
  FAILURES_IN_MAINTENANCE(
      state -> state.register(Check.of(HUB, Check.NODE_MAINTENANCE, "", Check.CRITICAL)),
      (state, i) ->
          state.register(
              Check.of(HUB, "c" + i, "", "").withResult(Check.CRITICAL, "Ж".repeat(200)))),
  CHECKS_THAT_FOLLOW_A_SESSION(
      state -> state.hubSession(Behavior.RELEASE),
      (state, i) -> state.register(following("c" + i, HUB))),
  CHECKS_WITH_LONG_NAMES_THAT_FOLLOW_A_SESSION(
      state -> state.hubSession(Behavior.RELEASE),
      (state, i) -> state.register(following(i + "語".repeat(1000), HUB))),
  SESSIONS_OF_A_CHECK(_ -> {}, (state, i) -> state.session(i + 1, HUB, "s" + i, Behavior.RELEASE)),
  CHAIN_OF_SESSIONS(
      state -> state.hubSession(Behavior.RELEASE),
      (state, i) ->
          state
              .register(following("c" + i, i == 0 ? HUB : "s" + (i - 1)))
              .session(i + 1, HUB, "s" + i, Behavior.RELEASE, "c" + i)),
  QUERIES_OF_A_SESSION(state -> state.hubSession(Behavior.RELEASE), Builder::query),
  TOKENS_OF_AN_AUTH_METHOD(Builder::authMethod, Builder::token),
  RULES_OF_AN_AUTH_METHOD(Builder::authMethod, Builder::bindingRule),
  REDIRECTS_TO_A_SERVICE(_ -> {}, Builder::redirect),
  STAGED_SYNC(
      Builder::history,
      (state, i) ->
          state.stage(i, edit -> SyncCommand.Edit.set(key(edit), Bytes.utf8("value"), 0))),
  UPLOADED_SNAPSHOT(state -> state.apply(new RestoreCommand.Begin(1)), Builder::upload);

  static final UUID HUB_ID = new UUID(0, 0);

  /// The limit of the activity log and of the history, unless the crowd is in them.
  static final long LOG_BYTES = 1 << 20;

  static final long NOW_MILLIS = Duration.ofDays(20_000).toMillis();

  private interface Start {
    void in(Builder state);
  }

  private interface Member {
    void addTo(Builder state, int number);
  }

  @SuppressWarnings("ImmutableEnumChecker") // functions without state
  private final Start start;

  @SuppressWarnings("ImmutableEnumChecker")
  private final Member member;

  Crowd(Start start, Member member) {
    this.start = start;
    this.member = member;
  }

  /// Adds members until the state counts for so much memory.
  TestStore build(int version, long bytes) {
    var state = new Builder(new TestStore(version), bytes);
    state.activity(LOG_BYTES);
    state.register(Service.of(HUB, HUB, HUB, 1), Check.of(HUB, HUB, HUB, Check.PASSING));
    start.in(state);
    for (int i = 0; state.driver.store.bytes() < bytes; i++) {
      member.addTo(state, i);
    }
    return state.driver;
  }

  private static Key key(int number) {
    return Key.of(HUB + "/" + number);
  }

  /// A check whose status is that of the sessions with a name.
  private static Check following(String id, String sessionName) {
    var definition =
        new Check.Definition(
            "",
            "",
            false,
            null,
            "",
            "",
            "",
            0,
            0,
            0,
            "",
            false,
            false,
            "",
            false,
            0,
            List.of(),
            "",
            "",
            "",
            false,
            "",
            "",
            "",
            0,
            sessionName);
    return new Check(
        HUB, id, "", Check.PASSING, "", "", "", "", null, "session", "", "", 0, definition, 0, 0);
  }

  @SuppressWarnings("CanIgnoreReturnValueSuggester")
  private record Builder(TestStore driver, long bytes) {
    static final SessionId HUB_SESSION = new SessionId(HUB_ID);
    static final int EDITS_PER_PART = 500;

    static final Binding.OwnCheck TTL_CHECK =
        new Binding.OwnCheck(HUB, "ttl", "", Bytes.EMPTY, Duration.ofHours(1), Check.PASSING);

    Builder apply(Command command) {
      var stamp = new Stamp(NOW_MILLIS, "", new Stamp.ClockReading(1, 0, driver.index()));
      assertThat(driver.apply(new Command.Stamped(command, stamp)))
          .isNotInstanceOf(Outcome.Failed.class);
      return this;
    }

    void activity(long maxBytes) {
      apply(new ActivityCommand.Configure(new ActivityRetention(Duration.ofDays(7), maxBytes)));
    }

    void history() {
      history(LOG_BYTES);
    }

    void history(long maxBytes) {
      var retention = new HistoryRetention(Duration.ofDays(7), 10, maxBytes);
      apply(new HistoryCommand.Configure(retention, 1));
    }

    Builder register(Check check) {
      return apply(
          new CatalogCommand.Register(TestStore.node(HUB), true, Optional.empty(), List.of(check)));
    }

    Builder register(Service service, Check... checks) {
      return apply(
          new CatalogCommand.Register(
              TestStore.node(HUB), true, Optional.of(service), List.of(checks)));
    }

    void agentlessInstance() {
      var check =
          new AgentlessCheck.Definition(
              HUB, HUB, "", HUB, "", "", TTL_CHECK, Duration.ofMinutes(1), 0);
      Service service = Service.of(AgentlessNode.NAME, HUB, HUB, 1);
      apply(
          new AgentlessCommand.Register(
              "dc1", Optional.of(service), List.of(check), false, 0, Registrant.UNKNOWN));
    }

    Builder hubSession(Behavior behavior) {
      session(0, HUB, HUB, behavior);
      return this;
    }

    SessionId session(int number, String node, String name, Behavior behavior) {
      return session(number, node, name, behavior, HUB);
    }

    SessionId session(int number, String node, String name, Behavior behavior, String check) {
      var id = new SessionId(new UUID(0, number));
      apply(
          new SessionCommand.Create(
              new Session(
                  id,
                  name,
                  node,
                  Duration.ZERO,
                  behavior,
                  "",
                  List.of(check),
                  null,
                  null,
                  null,
                  0,
                  0),
              ""));
      return id;
    }

    void destroy(int session) {
      apply(new SessionCommand.Destroy(new SessionId(new UUID(0, session))));
    }

    Builder put(Key key) {
      return apply(new KvCommand.Set(key, Bytes.EMPTY, 0));
    }

    Builder expiring(Key key) {
      return apply(
          new ExtendedKvCommand.Write(
              new KvCommand.Set(key, Bytes.EMPTY, 0), Duration.ofNanos(1), null));
    }

    Builder lock(Key key, SessionId session) {
      return apply(new KvCommand.Lock(key, Bytes.EMPTY, 0, session.text()));
    }

    void failOwnCheck(Key key) {
      apply(new ExtendedKvCommand.Bind(key, new Binding(List.of(), TTL_CHECK, Duration.ZERO)));
      String id =
          driver.store.snapshot().first(BindingTables.ID, key, WatchSet.NONE).orElseThrow().ownId();
      apply(
          new ExtendedKvCommand.Report(
              HUB, List.of(new ExtendedKvCommand.CheckResult(id, Check.CRITICAL, "failed"))));
    }

    void query(int number) {
      apply(
          new QueryCommand.Put(
              new PreparedQuery(
                  new QueryId(new UUID(1, number)),
                  "",
                  HUB_SESSION.text(),
                  "",
                  PreparedQuery.ServiceQuery.of(HUB),
                  "",
                  PreparedQuery.Template.NONE,
                  0,
                  0)));
    }

    void authMethod() {
      apply(
          new AclCommand.Create(
              new AuthMethod(HUB, "jwt", "", "", Duration.ZERO, "", Fields.NONE, 0, 0)));
    }

    void token(int number) {
      var id = new AclId(new UUID(1, number));
      Instant past = Instant.EPOCH;
      apply(
          new AclCommand.Create(
              new Token(
                  id, id.text(), "", List.of(), Grants.NONE, true, HUB, "", past, past, 0, 0)));
    }

    void bindingRule(int number) {
      var id = new AclId(new UUID(1, number));
      apply(new AclCommand.Create(new BindingRule(id, "", HUB, "", "role", "r", "", 0, 0)));
    }

    void redirect(int number) {
      Fields data = Fields.NONE.with("Redirect", Fields.NONE.with("Service", new Text(HUB)));
      var entry = ConfigEntry.of(ConfigEntry.SERVICE_RESOLVER, "s" + number, data);
      var hub = ConfigEntry.of(ConfigEntry.SERVICE_RESOLVER, HUB, Fields.NONE);
      apply(new ConfigCommand.Replicate(List.of(entry, hub), List.of()));
    }

    void stage(int part, IntFunction<SyncCommand.Edit> edit) {
      apply(
          new SyncCommand.Stage(
              1,
              part,
              IntStream.range(part * EDITS_PER_PART, (part + 1) * EDITS_PER_PART)
                  .mapToObj(edit)
                  .toList()));
    }

    void upload(int part) {
      byte[] image = KEYS.build(driver.store.snapshot().version(), bytes).image();
      apply(new RestoreCommand.Chunk(1, part, Bytes.owning(image)));
    }
  }
}
