package org.consulkv.server.engine.view;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.ToIntFunction;
import org.consulkv.base.binary.Bytes;
import org.consulkv.state.RowHasher;
import org.jspecify.annotations.Nullable;

/// The ids and revisions of the rows of a view, and the ids that its latest predecessors differ in.
/// It refers to no row, so keeping it keeps no replaced value in memory.
///
/// Threading: immutable, so thread-safe.
final class Revisions {
  private static final int MAX_STEPS = 256;

  /// Steps are kept until they have this many ids, or as many as there are rows.
  private static final int MIN_STEP_IDS = 256;

  /// A [#shortened] history keeps this many ids, or one for every [#ROWS_PER_SHORT_STEP_ID] rows.
  private static final int MIN_SHORT_STEP_IDS = 4;

  private static final int ROWS_PER_SHORT_STEP_ID = 16;

  /// The memory of an id without its bytes, and of a revision.
  private static final int ID_BYTES = 52;

  private final Position position;
  private final Bytes[] ids;
  private final long[] revisions;

  /// Those of the contents of the rows; empty unless a server has read them from its state.
  private final int[] hashes;

  private final long digest;

  /// The latest first.
  private final List<Step> steps;

  /// @param from the index of the view before the step
  /// @param digest of that view
  /// @param touched the ids that the step has changed or removed, each with its earlier revision if
  ///   it existed
  private record Step(long from, long digest, Map<Bytes, OptionalLong> touched) {}

  /// @param earlier null if there is no predecessor
  <E> Revisions(Subject<E> subject, View.Head head, List<E> rows, @Nullable Revisions earlier) {
    this(subject, subject::id, null, head, rows, earlier);
  }

  /// @param id replaces that of the subject
  /// @param hash null to take the digest of the head. Only new and changed rows are hashed
  <E> Revisions(
      Subject<E> subject,
      Function<E, Bytes> id,
      @Nullable ToIntFunction<E> hash,
      View.Head head,
      List<E> rows,
      @Nullable Revisions earlier) {
    position = head.position();
    ids = new Bytes[rows.size()];
    revisions = new long[rows.size()];
    for (int i = 0; i < ids.length; i++) {
      ids[i] = id.apply(rows.get(i));
      revisions[i] = subject.revision(rows.get(i));
    }
    Revisions previous = earlier != null && position.continues(earlier.position) ? earlier : null;
    steps = previous == null ? List.of() : stepsAfter(previous);
    hashes = new int[hash == null ? 0 : ids.length];
    long sum = 0;
    for (int i = 0, old = 0; hash != null && i < ids.length; i++) {
      boolean isSame = previous != null && !steps.getFirst().touched.containsKey(ids[i]);
      while (isSame && !Objects.requireNonNull(previous).ids[old].equals(ids[i])) {
        old++;
      }
      hashes[i] =
          isSame ? Objects.requireNonNull(previous).hashes[old] : hash.applyAsInt(rows.get(i));
      sum = RowHasher.mix(sum, hashes[i]) | 1;
    }
    digest = hash == null ? head.digest() : sum;
  }

  private Revisions(Revisions same, List<Step> steps) {
    position = same.position;
    ids = same.ids;
    revisions = same.revisions;
    hashes = same.hashes;
    digest = same.digest;
    this.steps = steps;
  }

  /// Returns a copy with only the latest steps, which take a fraction of the memory of the rows'
  /// ids.
  Revisions shortened() {
    return new Revisions(
        this, latest(steps, Math.max(MIN_SHORT_STEP_IDS, ids.length / ROWS_PER_SHORT_STEP_ID)));
  }

  private List<Step> stepsAfter(Revisions earlier) {
    List<Step> all = new ArrayList<>(earlier.steps.size() + 1);
    all.add(new Step(earlier.position.index(), earlier.digest, differences(earlier)));
    all.addAll(earlier.steps);
    return latest(all, Math.max(MIN_STEP_IDS, ids.length));
  }

  /// Returns the first step, and those after it that fit into the limits. A step without ids counts
  /// as one.
  private static List<Step> latest(List<Step> steps, int maxIds) {
    List<Step> kept = new ArrayList<>();
    int left = maxIds;
    for (Step step : steps) {
      left -= Math.max(1, step.touched.size());
      if (!kept.isEmpty() && (left < 0 || kept.size() == MAX_STEPS)) {
        break;
      }
      kept.add(step);
    }
    return kept;
  }

  private Map<Bytes, OptionalLong> differences(Revisions earlier) {
    Map<Bytes, OptionalLong> touched = new TreeMap<>();
    int old = 0;
    for (int i = 0; i < ids.length; i++) {
      for (; old < earlier.ids.length && earlier.ids[old].compareTo(ids[i]) < 0; old++) {
        touched.put(earlier.ids[old], OptionalLong.of(earlier.revisions[old]));
      }
      if (old == earlier.ids.length || !earlier.ids[old].equals(ids[i])) {
        touched.put(ids[i], OptionalLong.empty());
      } else if (earlier.revisions[old++] != revisions[i]) {
        touched.put(ids[i], OptionalLong.of(earlier.revisions[old - 1]));
      }
    }
    for (; old < earlier.ids.length; old++) {
      touched.put(earlier.ids[old], OptionalLong.of(earlier.revisions[old]));
    }
    return touched;
  }

  Position position() {
    return position;
  }

  long digest() {
    return digest;
  }

  /// Whether one of the latest predecessors had this index and this digest.
  boolean hadDigest(long index, long earlier) {
    return steps.stream().anyMatch(step -> step.from == index && step.digest == earlier);
  }

  /// The position of the latest predecessor whose digest passes the test.
  Optional<Position> latestWith(LongPredicate isDigest) {
    return steps.stream()
        .filter(step -> isDigest.test(step.digest))
        .findFirst()
        .map(step ->
            new Position(
                position.timeline(),
                position.permissions(),
                step.from,
                position.thresholdPercent()));
  }

  /// The number of the row with this id; negative if there is none.
  int find(Bytes id) {
    return Arrays.binarySearch(ids, id);
  }

  Bytes id(int row) {
    return ids[row];
  }

  /// Returns empty if the position is not one of the latest predecessors.
  <E> Optional<Changes<E>> changesSince(Position base, List<E> rows) {
    if (base.equals(position)) {
      return Optional.of(new Changes<>(List.of(), List.of()));
    }
    if (!position.continues(base) || steps.stream().noneMatch(step -> step.from == base.index())) {
      return Optional.empty();
    }
    Map<Bytes, OptionalLong> touched = new TreeMap<>();
    steps.stream()
        .takeWhile(step -> step.from >= base.index())
        .forEach(step -> touched.putAll(step.touched));
    return Optional.of(changes(touched, rows));
  }

  /// The revision that a changed or removed row had in a predecessor; empty if it did not exist.
  OptionalLong revisionAt(Position base, Bytes id) {
    OptionalLong revision = OptionalLong.empty();
    for (int i = 0; i < steps.size() && steps.get(i).from >= base.index(); i++) {
      revision = steps.get(i).touched.getOrDefault(id, revision);
    }
    return revision;
  }

  private <E> Changes<E> changes(Map<Bytes, OptionalLong> touched, List<E> rows) {
    List<E> changed = new ArrayList<>();
    List<Bytes> removed = new ArrayList<>();
    touched.forEach((id, earlier) -> {
      int row = find(id);
      if (row < 0) {
        earlier.ifPresent(_ -> removed.add(id));
      } else if (!earlier.equals(
          OptionalLong.of(revisions[row]))) { // it may have gone and returned
        changed.add(rows.get(row));
      }
    });
    return new Changes<>(changed, removed);
  }

  /// The approximate memory.
  long bytes() {
    long bytes = 0;
    for (Bytes id : ids) {
      bytes += ID_BYTES + id.length();
    }
    for (Step step : steps) {
      bytes += 2L * ID_BYTES;
      for (Bytes id : step.touched.keySet()) {
        bytes += 2L * ID_BYTES + id.length();
      }
    }
    return bytes;
  }
}
