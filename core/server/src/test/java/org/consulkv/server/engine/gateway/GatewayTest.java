package org.consulkv.server.engine.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.AuditTrail;
import org.consulkv.ports.ServerCondition;
import org.consulkv.server.TestServer;
import org.consulkv.server.cluster.autopilot.AutopilotOperations;
import org.consulkv.server.cluster.operator.RaftOperations;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.engine.gateway.Redirect.Motive;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.engine.operation.Action;
import org.consulkv.server.engine.operation.Context;
import org.consulkv.server.engine.operation.Read;
import org.consulkv.server.engine.operation.ReadContext;
import org.consulkv.server.engine.permission.Access;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.Permission;
import org.consulkv.server.engine.permission.PermissionDeniedException;
import org.consulkv.server.engine.permission.ResolvedToken;
import org.consulkv.server.engine.permission.Resource;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.permission.Rule;
import org.consulkv.server.keyvalue.kv.KvReads;
import org.consulkv.server.keyvalue.kv.KvWrites;
import org.consulkv.server.keyvalue.session.SessionOperations;
import org.consulkv.state.Indexed;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.state.session.Session;
import org.consulkv.state.session.SessionCommand;
import org.consulkv.state.session.SessionId;
import org.consulkv.state.session.SessionOutcome;
import org.consulkv.state.store.CommandCodec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GatewayTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final TestServer node = new TestServer();
  private final Gateway gateway = node.server.gateway();
  private final List<String> audited = new ArrayList<>();

  private final AuditTrail audit =
      new AuditTrail() {
        @Override
        public void concerns(Supplier<List<String>> resources) {
          audited.addAll(resources.get());
        }

        @Override
        public void denied() {
          audited.add("denied");
        }
      };

  private static ResolvedToken token(String prefix, Access access) {
    return ResolvedToken.of(
        Authorizer.of(List.of(Rule.prefix(Resource.KEY, prefix, access)), false));
  }

  private Caller caller(String prefix, Access access) {
    return Caller.of(() -> token(prefix, access), audit, CallerId.SYSTEM);
  }

  private <R extends @Nullable Object> CompletableFuture<R> run(Caller caller, Action<R> action) {
    return gateway.execute(Envelope.of(caller, Runnable::run), action);
  }

  private <T> CompletableFuture<Indexed<T>> read(Caller caller, Read<T> read) {
    return gateway.read(Envelope.of(caller, Runnable::run), read, QueryOptions.DEFAULT);
  }

  private record Touch(String key, boolean current) implements Action<String> {
    @Override
    public void validate() {
      if (key.isEmpty()) {
        throw new ApiException(ErrorKind.BAD_REQUEST, "no key");
      }
    }

    @Override
    public Permission permission(Context context) {
      return Permission.of(Access.WRITE, Key.of(key));
    }

    @Override
    public List<String> resources() {
      return List.of("key:" + key);
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return current;
    }

    @Override
    public CompletableFuture<String> run(Context context) {
      return context.propose(new KvCommand.Set(Key.of(key), Bytes.EMPTY, 0)).thenApply(_ -> key);
    }
  }

  @Test
  void runsAndAuditsAPermittedAction() {
    assertThat(run(caller("a/", Access.WRITE), new Touch("a/1", false)))
        .isCompletedWithValue("a/1");
    assertThat(audited).containsExactly("key:a/1");
  }

  /// That question is a system call on the thread that applies all commands.
  @ParameterizedTest
  @CsvSource({"0, 0", "99, 0", "100, 1"})
  void asksWhetherTheClientHasLeftOnlyAfterASlowWrite(int millis, int expected) {
    var questions = new AtomicInteger();
    Envelope usual = Envelope.of(caller("a/", Access.WRITE), Runnable::run);
    var envelope =
        new Envelope(
            usual.credentials(),
            usual.sender(),
            usual.target(),
            Priority.ORDINARY,
            new Deadline(OptionalLong.empty(), () -> questions.incrementAndGet() > 0),
            null,
            usual.records(),
            usual.executor());
    var commit = new CompletableFuture<Void>();
    node.log.holdNext(commit);
    var result =
        gateway.execute(
            envelope, new KvWrites.Put(new KvCommand.Set(Key.of("a/1"), Bytes.EMPTY, 0)));
    node.time.advance(Duration.ofMillis(millis));
    assertThat(result).isNotDone();

    commit.complete(null);

    assertThat(result).isCompleted();
    assertThat(questions).hasValue(expected);
    assertThat(gateway.admission().writes().status().running()).isZero();
  }

  @Test
  void namesWhatIsMissingAndChangesNothing() {
    long index = node.server.replica().index();
    assertThat(run(caller("a/", Access.READ), new Touch("a/1", false)).exceptionNow())
        .isInstanceOfSatisfying(
            PermissionDeniedException.class,
            denied ->
                assertThat(denied.getMessage())
                    .endsWith("lacks permission 'key:write' on \"a/1\""));
    assertThat(node.server.replica().index()).isEqualTo(index);
    assertThat(audited).containsExactly("key:a/1", "denied");
  }

  @Test
  void validatesBeforeItAuthorizes() {
    assertThat(run(caller("a/", Access.READ), new Touch("", false)).exceptionNow())
        .hasMessage("no key");
  }

  @Test
  void resolvesTheTokenAgainAfterWaitingForTheCurrentState() {
    var token = new AtomicReference<>(token("a/", Access.WRITE));
    node.log.lead(false);
    CompletableFuture<String> result =
        run(Caller.of(token::get, audit, CallerId.SYSTEM), new Touch("a/1", true));
    assertThat(result).isNotDone();

    token.set(token("b/", Access.WRITE));
    node.log.lead(true);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(result)
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void runsNoOperationWithPermissionsFromBeforeAWaitOfTheFrontEnd() {
    var token = new AtomicReference<>(token("a/", Access.WRITE));
    Admitted admitted =
        gateway
            .admit(Envelope.of(Caller.of(token::get, audit, CallerId.SYSTEM), Runnable::run))
            .join();
    assertThat(
            gateway.run(admitted, new Touch("a/1", false), QueryOptions.DEFAULT).join().valueHere())
        .isEqualTo("a/1");

    token.set(token("b/", Access.WRITE));

    assertThat(gateway.run(admitted, new Touch("a/2", false), QueryOptions.DEFAULT).exceptionNow())
        .isInstanceOf(PermissionDeniedException.class);
    assertThat(
            gateway.run(admitted, new Touch("b/1", false), QueryOptions.DEFAULT).join().valueHere())
        .isEqualTo("b/1");
  }

  @Test
  void authorizesAPostponedRequestAgain() {
    var token = new AtomicReference<>(token("a/", Access.WRITE));
    var work = new CompletableFuture<Boolean>();
    CompletableFuture<Boolean> answer =
        postponeUntil(work, Caller.of(token::get, audit, CallerId.SYSTEM));
    assertThat(answer).isNotDone();

    token.set(token("b/", Access.WRITE));
    work.complete(true);

    assertThat(answer.exceptionNow()).isInstanceOf(PermissionDeniedException.class);
  }

  @Test
  void endsAPostponedRequestAsItsWorkEnds() {
    var succeeding = new CompletableFuture<Boolean>();
    var failing = new CompletableFuture<Boolean>();
    CompletableFuture<Boolean> answered = postponeUntil(succeeding, Caller.SYSTEM);
    CompletableFuture<Boolean> refused = postponeUntil(failing, Caller.SYSTEM);

    succeeding.complete(true);
    failing.completeExceptionally(new ApiException(ErrorKind.BAD_REQUEST, "malformed"));

    assertThat(answered).isCompletedWithValue(true);
    assertThat(refused.exceptionNow()).isInstanceOf(ApiException.class).hasMessage("malformed");
  }

  private CompletableFuture<Boolean> postponeUntil(CompletableFuture<Boolean> work, Caller caller) {
    var answer = new CompletableFuture<Boolean>();
    Admitted admitted =
        gateway
            .admit(
                Envelope.of(caller, Runnable::run)
                    .guardedBy(
                        current -> current.require(Permission.of(Access.WRITE, Key.of("a/1")))))
            .join();
    gateway.admitAfter(
        work, admitted, Admission.here(_ -> answer.complete(true), answer::completeExceptionally));
    return answer;
  }

  private record FindThread() implements Action<Thread> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public boolean needsCurrentState(Context context) {
      return true;
    }

    @Override
    public CompletableFuture<Thread> run(Context context) {
      return CompletableFuture.completedFuture(Thread.currentThread());
    }
  }

  @Test
  void runsNoActionOnTheThreadThatEndsTheWaitForTheCurrentState() {
    node.log.lead(false);
    CompletableFuture<Thread> thread = run(Caller.SYSTEM, new FindThread());

    node.log.lead(true);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(thread).succeedsWithin(TIMEOUT).isNotSameAs(Thread.currentThread());
  }

  @Test
  void filtersTheResultOfARead() {
    var _ = node.put("a/1", "");
    var _ = node.put("b/1", "");
    assertThat(read(caller("a/", Access.READ), new KvReads.Entries(Key.of(""))).join().value())
        .extracting(entry -> entry.key().text())
        .containsExactly("a/1");
  }

  @Test
  void sharesAReadOnlyBetweenCallersThatGetTheSameResult() {
    var read = new KvReads.Entries(Key.of(""));
    QueryOptions blocking =
        QueryOptions.DEFAULT.blocking(node.store.snapshot().index() + 1, TIMEOUT);

    List<Integer> groups =
        Stream.of(
                Caller.SYSTEM,
                caller("", Access.READ),
                caller("a/", Access.READ),
                caller("a/", Access.READ),
                caller("b/", Access.READ))
            .map(caller -> {
              assertThat(gateway.read(Envelope.of(caller, Runnable::run), read, blocking))
                  .isNotDone();
              return node.server.blockingQueries().groups();
            })
            .toList();

    assertThat(groups).containsExactly(1, 1, 2, 2, 3);
  }

  private record Unfiltered() implements Read<Boolean> {
    @Override
    public Permission permission(Context context) {
      return Permission.NONE;
    }

    @Override
    public Indexed<Boolean> evaluate(ReadContext context) {
      return new Indexed<>(1, Permission.ACL_WRITE.isGrantedBy(context.authorizer()));
    }

    @Override
    public ResultFilter<Boolean> filter() {
      return ResultFilter.none();
    }
  }

  @Test
  void givesNoPermissionsToAReadThatAllCallersShare() {
    assertThat(read(caller("a/", Access.READ), new Unfiltered()).exceptionNow())
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void authorizesTheEndOfAnUnknownSessionWithTheCurrentState() {
    var id = new SessionId(new UUID(1, 2));
    node.log.lead(false);
    CompletableFuture<Void> destroyed =
        run(caller("a/", Access.WRITE), new SessionOperations.Destroy(id.text()));

    // A new leader applies the commands of its predecessor after it has received the request.
    node.log.lead(true);
    var session =
        new Session(
            id,
            "",
            "node1",
            Duration.ZERO,
            Session.Behavior.RELEASE,
            "",
            List.of(),
            null,
            null,
            null,
            0,
            0);
    assertThat(node.log.propose(CommandCodec.encode(new SessionCommand.Create(session, ""))).join())
        .isInstanceOf(SessionOutcome.Created.class);
    node.time.advance(Duration.ofSeconds(1));
    assertThat(destroyed)
        .failsWithin(TIMEOUT)
        .withThrowableThat()
        .withCauseInstanceOf(PermissionDeniedException.class);
  }

  private static Envelope forwardable(String datacenter) {
    return Envelope.ofSystem().with(new Envelope.Target(datacenter, "dc2"::equals, false));
  }

  private CompletableFuture<?> route(Envelope envelope, Action<?> action) {
    return gateway.run(gateway.admit(envelope).join(), action, QueryOptions.DEFAULT);
  }

  static void assertRedirected(CompletableFuture<?> result, Destination to, Motive motive) {
    assertThat(result.resultNow())
        .isInstanceOfSatisfying(
            Routed.Redirected.class,
            routed -> {
              Redirect redirect = routed.redirect();
              assertThat(redirect.destination()).isEqualTo(to);
              assertThat(redirect.motive()).isEqualTo(motive);
            });
  }

  @Test
  void redirectsAWriteToTheLeaderAndRunsItIfThisServerIsElected() {
    Envelope envelope = forwardable("");
    node.log.lead(false);
    assertRedirected(route(envelope, new Touch("a", false)), Destination.LEADER, Motive.REQUIRED);

    node.log.lead(true);
    assertThat(gateway.execute(envelope, new Touch("a", false))).isCompletedWithValue("a");
  }

  @Test
  void redirectsAQueryThatNeedsNoStateToTheLeaderIfThisServerIsBehind() {
    node.log.follow(Duration.ZERO);
    node.log.fallBehind();

    var result = route(forwardable(""), new RaftOperations.Configuration());

    assertRedirected(result, Destination.LEADER, Motive.FAILED);
  }

  @Test
  void runsNoOperationOfTheLeaderOnADegradedServerThatHasFailedToReachIt() {
    node.log.follow(Duration.ZERO);
    node.log.nameLeader("other");
    node.log.health().set(new ServerCondition(ServerCondition.Cause.DIVERGED_STATE, ""));
    Envelope envelope = forwardable("");
    var read =
        gateway.run(
            gateway.admit(envelope).join(), new KvReads.Entries(Key.of("")), QueryOptions.STALE);
    assertRedirected(read, Destination.LEADER, Motive.PREFERRED);

    node.log.health().set(ServerCondition.HEALTHY);
    Envelope back = envelope.with(envelope.target().readingHere());

    assertRedirected(
        route(back, new AutopilotOperations.Health()), Destination.LEADER, Motive.REQUIRED);
  }

  @Test
  void answersAStaleReadOnAFollower() {
    node.log.lead(false);

    assertThat(gateway.read(forwardable(""), new KvReads.Entries(Key.of("")), QueryOptions.STALE))
        .isCompleted();
  }

  @Test
  void aStaleReadWaitsForWhatAFollowerHasPutOff() {
    node.log.lead(false);
    CompletableFuture<Void> deferred = node.log.defer();

    var read = gateway.read(forwardable(""), new KvReads.Entries(Key.of("")), QueryOptions.STALE);
    assertThat(read).isNotDone();
    assertThat(gateway.immediateCaller("", QueryOptions.STALE)).isNull();
    deferred.complete(null);
    assertThat(read).isCompleted();
  }

  @Test
  void theLogLearnsOfRecentAndOfWaitingClients() {
    var keys = new KvReads.Entries(Key.of(""));
    var waiting = QueryOptions.STALE.blocking(node.store.snapshot().index() + 1, TIMEOUT);
    assertThat(gateway.read(Envelope.ofSystem(), keys, waiting)).isNotDone();
    assertThat(node.log.hasReaders()).as("only the agent itself").isFalse();

    Envelope client = Envelope.of("", CallerId.ofAddress("10.0.0.1"), Runnable::run);
    assertThat(gateway.read(client, keys, QueryOptions.STALE)).isCompleted();
    assertThat(node.log.hasReaders()).isTrue();
    node.time.advance(Duration.ofSeconds(11));
    assertThat(node.log.hasReaders()).isFalse();

    assertThat(gateway.read(client, keys, waiting)).isNotDone();
    node.time.advance(Duration.ofSeconds(11));
    assertThat(node.log.hasReaders()).isTrue();
  }

  @Test
  void redirectsToAKnownDatacenterBeforeItValidates() {
    var known = route(forwardable("dc2"), new Touch("", false));
    var unknown = gateway.execute(forwardable("dc3"), new Touch("a", false));

    assertRedirected(known, new Destination.Datacenter("dc2"), Motive.REQUIRED);
    assertThat(unknown.exceptionNow())
        .hasMessage("No path to datacenter")
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.reportedKind()).isEqualTo(ErrorKind.NO_SERVER));
    assertThat(node.get("a")).isEmpty();
  }
}
