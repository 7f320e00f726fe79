package org.consulkv.server.engine.operation;

import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.consulkv.limits.process.ProcessResources;
import org.consulkv.ports.Clock;
import org.consulkv.ports.RandomSource;
import org.consulkv.ports.Timers;
import org.consulkv.server.engine.blocking.BlockingQueries;
import org.consulkv.server.engine.blocking.BlockingQuery;
import org.consulkv.server.engine.load.TokenLimiter;
import org.consulkv.server.engine.log.CommandProposer;
import org.consulkv.server.engine.log.ReadBarrier;
import org.consulkv.server.engine.log.WriteAttempt;
import org.consulkv.server.engine.log.WriteAttempts;
import org.consulkv.server.engine.permission.Authorizer;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.server.engine.permission.PastAccess;
import org.consulkv.server.engine.permission.ResultFilter;
import org.consulkv.server.engine.settings.AclSettings;
import org.consulkv.server.engine.settings.HealthThresholds;
import org.consulkv.state.Snapshot;
import org.consulkv.state.store.Store;

/// The parts of a server that every operation may use, through its [Context] or [ReadContext]. The
/// parts of single capabilities are in [Capabilities].
///
/// This is no record, because every comparison of two blocking queries would compare its parts.
///
/// Threading: thread-safe.
public final class Engine {
  final Store store;
  final CommandProposer proposer;
  final ReadBarrier reads;
  final AclSettings aclSettings;
  final HealthThresholds thresholds;
  final Supplier<String> cluster;
  final Clock clock;
  final RandomSource random;
  final TokenLimiter limiter;
  final Capabilities capabilities;
  private final BlockingQueries blocking;
  private final Timers timers;
  private final Executor mayBlock;

  /// See [Context#scans].
  final Executor scans;

  private final WriteAttempts attempts;
  private final OvertakenWrites overtaken = new OvertakenWrites();

  /// @param cluster returns the identity of the cluster
  public Engine(
      Store store,
      CommandProposer proposer,
      ReadBarrier reads,
      AclSettings aclSettings,
      HealthThresholds thresholds,
      Supplier<String> cluster,
      Clock clock,
      RandomSource random,
      BlockingQueries blocking,
      Timers timers,
      ProcessResources resources,
      TokenLimiter limiter,
      Capabilities capabilities) {
    this.capabilities = capabilities;
    this.limiter = limiter;
    this.blocking = blocking;
    this.timers = timers;
    mayBlock = resources.blocking();
    scans = resources.pools().of("scans", 1);
    this.store = store;
    this.proposer = proposer;
    this.reads = reads;
    this.aclSettings = aclSettings;
    this.thresholds = thresholds;
    this.cluster = cluster;
    this.clock = clock;
    this.random = random;
    attempts = new WriteAttempts(store, reads, proposer, cluster);
  }

  /// @throws UnusableStateException if the operation needs the state, and that is not valid
  public Context context(Caller caller, String secret, Operation operation) {
    Snapshot state = operation.usesState() ? reads.snapshot() : reads.uncheckedSnapshot();
    return new Context(caller, secret, operation.isQuery() ? state.guarded() : state, this);
  }

  /// The same context, whose commands belong to an attempt; see [WriteAttempts#proposerFor].
  public Context within(WriteAttempt attempt, Context context) {
    Caller caller = context.caller();
    return new Context(
        caller,
        context.secret(),
        context.snapshot(),
        this,
        attempts.proposerFor(attempt, caller.accessor()));
  }

  public WriteAttempts attempts() {
    return attempts;
  }

  /// The same context on the state before its reservation.
  public Context beforeReservation(Context context) {
    return new Context(
        context.caller(), context.secret(), context.snapshot().lastExact(), this, context.proposer);
  }

  /// Binds an authorized read to the permissions of its caller and to the encoder of its result.
  ///
  /// @param reservedIndex that of a reservation whose command the result must include, or 0
  public <T, R> BlockingQuery<R> query(
      Caller caller, Read<T> read, ResultEncoder<T, R> encoder, long reservedIndex) {
    Authorizer rules = caller.authorizer();
    ResultFilter<T> filter = read.filter();
    return new FilteredQuery<>(
        read,
        filter.passesAll().test(rules) ? null : filter.representative().apply(rules),
        read.readsPast() ? PastAccess.of(caller) : null,
        encoder,
        reservedIndex,
        this);
  }

  public OvertakenWrites overtaken() {
    return overtaken;
  }

  public ReadBarrier reads() {
    return reads;
  }

  public BlockingQueries blocking() {
    return blocking;
  }

  public Clock clock() {
    return clock;
  }

  public Timers timers() {
    return timers;
  }

  /// Runs each task on a thread of its own.
  public Executor mayBlock() {
    return mayBlock;
  }
}
