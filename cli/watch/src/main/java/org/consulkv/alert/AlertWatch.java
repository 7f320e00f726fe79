package org.consulkv.alert;

import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.consulkv.protocol.http.BlockingQuery;
import org.consulkv.protocol.http.ClientClock;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.Request;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.watch.ActivityPage;
import org.consulkv.watch.ActivityQuery;
import org.consulkv.watch.Delivery;
import org.consulkv.watch.Messages;
import org.consulkv.watch.Outcome;
import org.jspecify.annotations.Nullable;

/// One agent's part in a watch of the activity log that several agents share (ADR 0920). A lock
/// chooses the *sender*, and the position is in the store; see [WatchKeys].
///
/// **Roles.** Each round reads the keys. An agent that finds the lock free takes it. The holder
/// delivers one page of rows, and then stores the position. All others wait for a change of the
/// keys. A sender releases the lock after [#MAX_FAILURES] rounds in a row have failed, and lets the
/// others go first. One that dies or hangs stops renewing it.
///
/// **At least once, and in order.** The position passes a row only after the receiver has accepted
/// it or a notice that names it, and each sender continues from the position. A sender that has
/// lost the lock unawares may still deliver the page that it has read. Those rows are repeats or
/// come next, and it cannot store a position, because that write checks the lock. Without faults
/// the lock does not move, and each row is delivered once.
///
/// **Pauses.** A [Delivery] decides what to send and when. It is part of the position, so each
/// agent observes its pause, also for notices of a missing leader.
///
/// **Gaps.** A position that this agent has not stored itself is checked before its use. If it is
/// missing, ahead of the log, older than one that the agent has seen, or from before the last
/// restore, the sender first stores a valid one together with a notice. So the notice has one ID
/// whichever agent delivers it, and the rows that arrive while the receiver is away are not
/// skipped. The ID of a notice of evicted rows is derived from the position. Notices have negative
/// IDs.
///
/// Threading: there are three [#loops]: rounds, renewals and the [LeaderMonitor]. The volatile
/// fields are shared, and all others are confined to the rounds.
public final class AlertWatch {
  private static final String LOG = "/v1/activity";
  private static final int MAX_FAILURES = 3;
  private static final Duration RENEWAL = WatchKeys.LOCK_TTL.dividedBy(4);
  private static final Duration RETRY = Duration.ofSeconds(1);

  /// How long the sender waits for rows before it looks at the keys again.
  private static final Duration SENDER_WAIT = Duration.ofSeconds(2);

  private static final Duration STANDBY_WAIT = Duration.ofSeconds(5);

  /// How long a former sender leaves the lock to the others.
  private static final Duration YIELD = Duration.ofSeconds(3);

  /// The least time between writes that only pass rows which the watch does not select.
  private static final Duration IDLE_WRITES = Duration.ofSeconds(10);

  private final Settings settings;
  private final Transport transport;
  private final ClientClock clock;
  private final WatchKeys keys;
  private final Host host;
  private final String holder;
  private final ReceiverPause pause;

  private volatile Role role;
  private volatile Status status = new Status("", false, null, "", "", false);

  /// The last position that this agent has tried to store, and whose pause it has thus begun.
  private @Nullable AlertProgress written;

  /// The greatest ID that this agent has seen in a stored position; 0 for none.
  private long highest;

  /// The ID of the last restore before this watch has started; -1 until that is known.
  private long restoreAtStart = -1;

  private long heartbeatNanos;
  private int failures;

  /// The keys in the last round; null before the first.
  private WatchKeys.@Nullable Content seen;

  private String lastDeliveryError = "";
  private String lastError = "";

  private sealed interface Role {}

  /// Holds no lock, and leaves a free one to the others until that time.
  private record Standby(long yieldsUntilNanos) implements Role {}

  /// Holds the lock, as far as it knows, and has yet to check the position.
  private record Elected(long lockIndex) implements Role {}

  /// Holds the lock, as far as it knows, and delivers rows from a checked position.
  private final class Sender implements Role {
    final long lockIndex;
    AlertProgress reached;
    @Nullable AlertProgress stored;
    long idleWriteNanos = clock.nanos();
    String logIndex = "";
    int failedMessages;

    Sender(WatchKeys.Content content) {
      lockIndex = content.lockIndex();
      stored = content.position();
      reached = checked(stored, content.test());
    }
  }

  /// @param node the name of this agent
  /// @param heartbeatInterval the time between calls of [Host#heartbeat]
  public record Settings(
      String name, String node, ActivityQuery query, Duration heartbeatInterval) {}

  /// The surroundings of a watch: an agent, or the simulator.
  public interface Host {
    /// Passes one message to the receiver. Two threads may call it.
    Outcome deliver(List<JsonObject> rows, String index);

    /// Feeds the dead man's switch, if there is one. Must not block.
    void heartbeat();

    /// Whether the token is known to permit none of the rows that the watch selects. May block.
    boolean readsNothing();

    /// Whether this agent has ever seen a position of the watch, also before its restart.
    boolean hasSeenPosition();

    void markPositionSeen();

    void warn(String message, String error);
  }

  /// Runs until it is interrupted.
  public interface Loop {
    void run() throws InterruptedException;
  }

  /// The watch as this agent has seen it last.
  ///
  /// @param sender its node; empty for none
  /// @param oldestRow the time of the first row that is not delivered; null for none
  /// @param errorTime in RFC 3339 format
  /// @param isFailing whether the error lasts
  public record Status(
      String sender,
      boolean isSender,
      @Nullable Instant oldestRow,
      String lastError,
      String errorTime,
      boolean isFailing) {
    public Duration lag(Instant now) {
      return oldestRow == null || oldestRow.isAfter(now)
          ? Duration.ZERO
          : Duration.between(oldestRow, now);
    }
  }

  public AlertWatch(Settings settings, Transport transport, Host host) {
    this.settings = settings;
    this.transport = transport;
    clock = transport.clock();
    this.host = host;
    pause = new ReceiverPause(clock);
    keys = new WatchKeys(transport, settings.name());
    holder = settings.node() + " " + Notices.micros(clock.now());
    role = new Standby(clock.nanos());
    heartbeatNanos = clock.nanos();
  }

  public Status status() {
    return status;
  }

  /// Each needs a thread. The first runs the rounds, and releases the lock when it is interrupted.
  public List<Loop> loops() {
    return List.of(
        this::runRounds,
        this::renewLock,
        new LeaderMonitor(transport, settings.node(), host, pause)::run);
  }

  private boolean holdsLock() {
    return !(role instanceof Standby);
  }

  private void renewLock() throws InterruptedException {
    while (true) {
      clock.pause(RENEWAL);
      try {
        if (holdsLock()) {
          keys.renewLock();
        }
      } catch (ClientError _) {
        // The rounds report why requests fail, and find out if the lock has expired.
      }
    }
  }

  private void runRounds() throws InterruptedException {
    try {
      while (!Thread.interrupted()) {
        try {
          round();
          failures = 0;
          lastError = "";
        } catch (ClientError e) {
          if (Thread.interrupted()) {
            throw new InterruptedException();
          }
          failed(e);
        }
      }
      throw new InterruptedException();
    } finally {
      resign();
    }
  }

  private void failed(ClientError error) throws InterruptedException {
    if (role instanceof Sender sender) {
      sender.logIndex = "";
    }
    String text = settings.node() + ": " + error.text();
    if (!text.equals(lastError)) {
      lastError = text;
      host.warn("a shared watch has failed, and will retry", error.text());
    }
    Status old = status;
    String time =
        old.isFailing() && old.lastError().equals(text) ? old.errorTime() : clock.now().toString();
    status = new Status(old.sender(), old.isSender(), old.oldestRow(), text, time, true);
    if (++failures >= MAX_FAILURES && holdsLock()) {
      resign();
    }
    clock.pause(Retries.pauseAfter(clock, RETRY, error));
  }

  /// Stores what was delivered, releases the lock, and leaves it to the others for a while.
  private void resign() {
    try {
      if (role instanceof Sender sender) {
        store(sender);
        keys.unlock(sender.lockIndex);
      } else if (role instanceof Elected(long lockIndex)) {
        keys.unlock(lockIndex);
      }
    } catch (ClientError e) {
      host.warn("failed to release the lock of a shared watch; it will expire", e.text());
    } finally {
      role = new Standby(clock.nanos() + YIELD.toNanos());
      failures = 0;
    }
  }

  private void round() throws InterruptedException {
    if (restoreAtStart < 0) {
      restoreAtStart = lastRestore(restores());
    }
    WatchKeys.Content content = keys.read();
    AlertProgress position = content.position();
    if (position != null) {
      host.markPositionSeen();
    }
    observePause(content);
    boolean yields = role instanceof Standby(long until) && clock.nanos() - until < 0;
    if (content.holder().equals(holder) && !yields) {
      Sender sender = resume(content);
      if (holdsLock()) {
        send(sender, content);
      }
      return;
    }
    role = yields ? role : new Standby(clock.nanos());
    if (content.lockIndex() != 0 && !content.lockExpires()) {
      keys.unlock(content.lockIndex()); // somebody has written it by hand
    } else if (content.lockIndex() != 0) {
      List<JsonObject> waiting = List.of();
      if (position != null) {
        ActivityPage next = page(position.after(), 1, "");
        waiting = next.rows();
        highest = next.hasGap() ? highest : Math.max(highest, position.after());
      }
      show(content, position, waiting);
      var _ = keys.await(content.index(), STANDBY_WAIT);
    } else if (!yields) {
      keys.tryLock(holder);
    } else {
      clock.pause(RETRY);
    }
  }

  /// Begins the pause that another sender has stored. A watch that has just started may have a
  /// corrected handler, and a test asks for a try, so both end a backoff.
  private void observePause(WatchKeys.Content content) {
    WatchKeys.Content before = seen;
    seen = content;
    AlertProgress position = content.position();
    if (position != null
        && !position.equals(written)
        && (before == null || !position.equals(before.position()))) {
      pause.begin(position.delivery());
    }
    if (before == null || before.test() != content.test()) {
      pause.endBackoff();
    }
  }

  private void show(
      WatchKeys.Content content, @Nullable AlertProgress position, List<JsonObject> waiting) {
    AlertProgress.Failure error = position == null ? null : position.error();
    status =
        new Status(
            content.sender(),
            holdsLock(),
            waiting.isEmpty()
                ? null
                : OffsetDateTime.parse(waiting.getFirst().text("Time")).toInstant(),
            error == null ? "" : error.text(),
            error == null ? "" : error.time(),
            error != null && error.lasts());
  }

  /// Continues as the same sender if the keys are as it has left them. Otherwise checks them first.
  private Sender resume(WatchKeys.Content content) {
    AlertProgress found = content.position();
    // It equals `reached` after a write whose response was lost.
    if (role instanceof Sender sender
        && sender.lockIndex == content.lockIndex()
        && sender.stored != null
        && (sender.stored.equals(found) || sender.reached.equals(found))) {
      sender.stored = found;
      if (!lastError.isEmpty()) {
        store(sender); // the write of the last round may have failed
      }
      return sender;
    }
    role = holdsLock() ? role : new Elected(content.lockIndex());
    var sender = new Sender(content);
    role = sender;
    store(sender);
    return sender;
  }

  private void send(Sender sender, WatchKeys.Content content) throws InterruptedException {
    AlertProgress position = sender.reached;
    boolean hasNotice = position.gap() != null || content.test() != position.tested();
    Duration remaining = pause.remaining();
    if (remaining.isPositive()) {
      show(content, position, page(position.after(), 1, "").rows());
      clock.pause(remaining.compareTo(SENDER_WAIT) < 0 ? remaining : SENDER_WAIT);
      return;
    }
    ActivityPage page = page(position.after(), Delivery.MAX_ROWS, hasNotice ? "" : sender.logIndex);
    boolean isHeartbeatDue = clock.nanos() - heartbeatNanos >= 0;
    if ((page.next() != position.after() || isHeartbeatDue) && host.readsNothing()) {
      throw new ClientError("the token of the watch may not read what it should report");
    }
    show(content, position, page.rows());
    List<JsonObject> rows = withNotices(page, position, content.test());
    sender.logIndex = "";
    if (rows.isEmpty()) {
      sender.reached =
          position
              .passed(page.next(), page.hasGap(), content.test())
              .succeeded()
              .with(Delivery.START);
      sender.logIndex = page.hasMore() ? "" : page.index();
      if (clock.nanos() - sender.idleWriteNanos > 0) {
        store(sender);
      }
      show(content, sender.reached, List.of());
    } else if (pause.remaining().isPositive() || !deliver(sender, rows, page, content)) {
      return;
    }
    if (holdsLock() && isHeartbeatDue) {
      heartbeatNanos = clock.nanos() + settings.heartbeatInterval().toNanos();
      host.heartbeat();
    }
  }

  private List<JsonObject> withNotices(ActivityPage page, AlertProgress position, long test) {
    List<JsonObject> rows = new ArrayList<>();
    AlertProgress.Gap gap = position.gap();
    if (gap != null) {
      rows.add(Notices.gap(gap.id(), gap.reason(), clock.now()));
    } else if (page.hasGap() && !position.isInGap()) {
      rows.add(
          Notices.gap(-1 - position.after(), "the activity log has dropped rows", clock.now()));
    }
    page.rows().forEach(row -> rows.add(Messages.abbreviated(row)));
    if (test != 0 && test != position.tested()) {
      rows.add(Notices.test(-test, settings, clock.now()));
    }
    return rows;
  }

  /// Sends one message, stores what follows from it, and returns whether it was accepted.
  private boolean deliver(
      Sender sender, List<JsonObject> waiting, ActivityPage page, WatchKeys.Content content)
      throws InterruptedException {
    AlertProgress position = sender.reached;
    Outcome outcome = host.deliver(position.delivery().message(waiting), page.index());
    if (!outcome.isAccepted() && Thread.interrupted()) {
      throw new InterruptedException();
    }
    Delivery.Step step = position.delivery().step(waiting, outcome);
    pause.begin(step.next());
    AlertProgress next = position.with(step.next());
    if (step.passed() == waiting.size()) {
      next = next.passed(page.next(), page.hasGap(), content.test());
    } else if (step.passed() > 0) {
      long last =
          waiting.stream().limit(step.passed()).mapToLong(it -> it.number("ID")).max().orElse(0);
      next = next.passed(Math.max(position.after(), last), page.hasGap(), position.tested());
    }
    if (outcome.isAccepted()) {
      sender.reached = next.succeeded();
      sender.failedMessages = 0;
    } else {
      sender.reached = next.failed(settings.node() + ": " + outcome.error(), clock.now());
      sender.failedMessages += step.next().isThrottled() ? 0 : 1;
      if (!outcome.error().equals(lastDeliveryError)) {
        host.warn("a shared watch has failed, and will retry", outcome.error());
      }
    }
    lastDeliveryError = outcome.error();
    store(sender);
    show(content, sender.reached, waiting.subList(step.passed(), waiting.size()));
    // A notice from another agent would say nothing about the refusal of this one's row.
    if (sender.failedMessages >= MAX_FAILURES && !step.next().isNaming()) {
      resign();
    }
    return outcome.isAccepted();
  }

  /// Writes the position that was reached, if that differs. Stands by if the lock is lost.
  private void store(Sender sender) {
    if (!sender.reached.equals(sender.stored)) {
      written = sender.reached;
      if (keys.write(sender.reached, sender.lockIndex)) {
        sender.stored = sender.reached;
        highest = sender.reached.after();
        sender.idleWriteNanos = clock.nanos() + IDLE_WRITES.toNanos();
      } else {
        role = new Standby(clock.nanos());
      }
    }
  }

  /// Returns the position from which to continue, with a notice if rows may be missing.
  private AlertProgress checked(@Nullable AlertProgress found, long test) {
    ActivityPage restores = restores();
    long end = restores.next();
    long restore = lastRestore(restores);
    long known = highest <= end ? highest : 0;
    long otherwise = known == 0 ? end : known;
    long id = -Notices.micros(clock.now());
    Function<String, AlertProgress.Gap> notice =
        it -> new AlertProgress.Gap(id, "the position of the watch " + it);
    if (found == null) {
      AlertProgress start = AlertProgress.at(otherwise, restore, test);
      return host.hasSeenPosition()
          ? start.afterGap(otherwise, restore, notice.apply("was missing"))
          : start;
    }
    if (found.after() > end) {
      return found.afterGap(otherwise, restore, notice.apply("was ahead of the log"));
    }
    if (Math.max(found.after(), found.restore()) < restore) {
      // A watch that has started after the restore knows only the restored position. The row of the
      // restore can be a failure too.
      long next = known == 0 || restore == restoreAtStart ? restore - 1 : known;
      return found.afterGap(next, restore, notice.apply("was restored from a snapshot"));
    }
    return found.after() < known
        ? found.afterGap(known, restore, notice.apply("has gone back"))
        : found;
  }

  private ActivityPage restores() {
    return ActivityPage.read(
        WatchKeys.request(transport, "GET", LOG)
            .param("filter", "Kind == restore")
            .param("latest", "")
            .param("limit", "1"));
  }

  private static long lastRestore(ActivityPage restores) {
    return restores.rows().isEmpty() ? 0 : restores.rows().getFirst().number("ID");
  }

  /// @param index of the last response, to wait for new rows; empty not to wait
  private ActivityPage page(long after, int limit, String index) {
    Request request =
        index.isEmpty()
            ? WatchKeys.request(transport, "GET", LOG)
            : WatchKeys.blocking(
                transport, LOG, BlockingQuery.afterIndex(Response.parseIndex(index), SENDER_WAIT));
    settings.query().parameters(limit).forEach(request::param);
    return ActivityPage.read(request.param("after", Long.toString(after)));
  }
}
