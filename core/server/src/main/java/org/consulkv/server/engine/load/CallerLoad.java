package org.consulkv.server.engine.load;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.Clock;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.jspecify.annotations.Nullable;

/// Counts the recent requests of the heaviest callers of one server, in a table of a fixed size.
///
/// A caller belongs to one set of slots. If that is full, it replaces the lightest caller with a
/// probability of 1 / (weight + 1), and inherits its weight (Ben Basat et al., "Randomized
/// Admission Policy for Efficient Top-k and Frequency Estimation", 2017). So a flood of new
/// addresses neither displaces a heavy caller nor keeps one out. The total is counted separately.
///
/// Threading: thread-safe. Counting takes no lock, and allocates only when a caller gets a slot.
public final class CallerLoad {
  /// The interval of [#sample]. Rates cover the last two or three intervals.
  public static final Duration INTERVAL = Duration.ofSeconds(5);

  public static final int MAX_CALLERS = 512;

  private static final int WAYS = 8;
  private static final int SAMPLES = 3;
  private static final double SECOND_NANOS = 1e9;

  /// The busy time that weighs as much as one request.
  private static final long NANOS_PER_WEIGHT = 1_000_000;

  private static final int READS = 0;
  private static final int WRITES = 1;
  private static final int REFUSED = 2;
  private static final int BUSY_NANOS = 3;
  private static final int WAITING = 4;
  private static final int MEASURES = 5;

  private final Clock clock;
  private final AtomicReferenceArray<@Nullable Counters> slots =
      new AtomicReferenceArray<>(MAX_CALLERS);
  private final Counters total = new Counters(CallerId.SYSTEM, null, 0);

  /// The times of the samples, oldest first. Guarded by this object's lock.
  private final long[] sampledNanos = new long[SAMPLES];

  public CallerLoad(Clock clock) {
    this.clock = clock;
    Arrays.fill(sampledNanos, clock.nanos());
  }

  /// The counters of one caller. A request keeps them until it ends.
  ///
  /// Threading: thread-safe. Threads add to different cache lines.
  public final class Counters {
    private static final int STRIPES = 8;
    private static final int STRIPE_LONGS = 8;

    private final CallerId caller;
    private final @Nullable Counters total;
    private final AtomicLongArray cells = new AtomicLongArray(STRIPES * STRIPE_LONGS);

    /// The sums at the times of the samples, oldest first. The array is replaced, never changed.
    private volatile long[] samples = new long[SAMPLES * MEASURES];

    private volatile long inheritedWeight;

    private Counters(CallerId caller, @Nullable Counters total, long inheritedWeight) {
      this.caller = caller;
      this.total = total;
      this.inheritedWeight = inheritedWeight;
    }

    public void countRequest(boolean isWrite) {
      add(isWrite ? WRITES : READS, 1);
    }

    public void countRefusal() {
      add(REFUSED, 1);
    }

    public long nowNanos() {
      return clock.nanos();
    }

    /// Adds the time in which a request was in progress.
    ///
    /// @param startNanos as from [#nowNanos]
    public void addBusySince(long startNanos) {
      add(BUSY_NANOS, nowNanos() - startNanos);
    }

    /// @param change 1 when a blocking query starts to wait, and -1 when it stops
    public void addWaiting(int change) {
      add(WAITING, change);
    }

    private void add(int measure, long amount) {
      int stripe = (int) (Thread.currentThread().threadId() % STRIPES);
      cells.getAndAdd(stripe * STRIPE_LONGS + measure, amount);
      if (total != null) {
        total.add(measure, amount);
      }
    }

    private long sum(int measure) {
      long sum = 0;
      for (int stripe = 0; stripe < STRIPES; stripe++) {
        sum += cells.get(stripe * STRIPE_LONGS + measure);
      }
      return sum;
    }

    private long recent(int measure) {
      return measure == WAITING ? sum(measure) : sum(measure) - samples[measure];
    }

    private long[] recent() {
      long[] recent = new long[MEASURES];
      Arrays.setAll(recent, this::recent);
      return recent;
    }

    private long weight() {
      return inheritedWeight
          + recent(READS)
          + recent(WRITES)
          + recent(WAITING)
          + recent(BUSY_NANOS) / NANOS_PER_WEIGHT;
    }

    private void sample() {
      long[] next = Arrays.copyOfRange(samples, MEASURES, (SAMPLES + 1) * MEASURES);
      for (int measure = 0; measure < MEASURES; measure++) {
        next[(SAMPLES - 1) * MEASURES + measure] = sum(measure);
      }
      samples = next;
      long inherited = inheritedWeight;
      inheritedWeight = inherited / 2;
    }
  }

  /// Whether a request has failed for its token, a limit or an overload.
  public static boolean isRefusal(Throwable failure) {
    return failure instanceof ApiException error
        && (error.kind() == ErrorKind.FORBIDDEN
            || error.kind() == ErrorKind.TOO_MANY_REQUESTS
            || error.kind() == ErrorKind.OVERLOADED);
  }

  /// Returns the counters for one request: those of the total if its caller has no slot.
  public Counters of(CallerId caller) {
    int hash = caller.name().hashCode() * 0x9e3779b9;
    int first = (hash >>> 16) % (MAX_CALLERS / WAYS) * WAYS;
    for (int slot = first; slot < first + WAYS; slot++) {
      Counters known = slots.get(slot);
      if (known != null && known.caller.equals(caller)) {
        return known;
      }
    }
    return admit(caller, first);
  }

  /// Two threads may give one caller two slots. The unused one is replaced first.
  private Counters admit(CallerId caller, int first) {
    int lightestSlot = first;
    Counters lightest = null;
    long least = Long.MAX_VALUE;
    for (int slot = first; slot < first + WAYS; slot++) {
      Counters other = slots.get(slot);
      long weight = other == null ? -1 : other.weight();
      if (weight < least) {
        lightestSlot = slot;
        lightest = other;
        least = weight;
      }
    }
    if (least > 0 && Math.floorMod(draw(), least + 1) != 0) {
      return total;
    }
    var admitted = new Counters(caller, total, Math.max(least, 0));
    return slots.compareAndSet(lightestSlot, lightest, admitted) ? admitted : total;
  }

  /// A pseudo-random number from the count of all requests, so that threads share no generator.
  private long draw() {
    long mixed = (total.sum(READS) + total.sum(WRITES)) * 0x9e3779b97f4a7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
    return mixed ^ (mixed >>> 27);
  }

  /// Forgets the oldest interval. Call it every [#INTERVAL].
  public synchronized void sample() {
    System.arraycopy(sampledNanos, 1, sampledNanos, 0, SAMPLES - 1);
    sampledNanos[SAMPLES - 1] = clock.nanos();
    tracked().forEach(Counters::sample);
    total.sample();
  }

  /// The callers that were active recently, heaviest first.
  public synchronized List<CallerRates> rates() {
    double seconds = Math.max(1, (clock.nanos() - sampledNanos[0]) / SECOND_NANOS);
    List<CallerRates> all = new ArrayList<>();
    long[] rest = total.recent();
    for (Counters counters : tracked()) {
      long[] recent = counters.recent();
      Arrays.setAll(rest, measure -> Math.max(0, rest[measure] - recent[measure]));
      String kind =
          switch (counters.caller.kind()) {
            case ADDRESS -> "address";
            case TOKEN -> CallerRates.TOKEN;
            case SYSTEM -> "system";
          };
      all.add(rates(kind, counters.caller.name(), recent, seconds));
    }
    all.add(rates(CallerRates.OTHER, "", rest, seconds));
    all.removeIf(it -> it.requests() == 0 && it.busy() == 0 && it.waiting() == 0);
    return CallerRates.sum(all);
  }

  private static CallerRates rates(String kind, String name, long[] recent, double seconds) {
    return new CallerRates(
        kind,
        name,
        "",
        0,
        recent[READS] / seconds,
        recent[WRITES] / seconds,
        recent[REFUSED] / seconds,
        recent[BUSY_NANOS] / SECOND_NANOS / seconds,
        Math.max(0, recent[WAITING]));
  }

  private List<Counters> tracked() {
    List<Counters> tracked = new ArrayList<>();
    for (int slot = 0; slot < MAX_CALLERS; slot++) {
      Counters counters = slots.get(slot);
      if (counters != null) {
        tracked.add(counters);
      }
    }
    return tracked;
  }
}
