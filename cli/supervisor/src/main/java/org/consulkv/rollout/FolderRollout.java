package org.consulkv.rollout;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/// How far the present files of a folder have come, as its readers in one service publish it.
///
/// @param readers instances that publish the folder; at least one
/// @param folderIndex its present index. A higher one that a reader publishes is of another
///   cluster.
public record FolderRollout(String prefix, List<Instance> readers, long folderIndex) {

  /// Why the readers do not load the present files.
  ///
  /// @param isRefusal false if an instance has merely disappeared
  /// @param mayRetry whether a retry would try them on one canary, and harm no other instance
  public record Halt(String reason, boolean isRefusal, boolean mayRetry) {}

  /// All revisions that a publication names.
  static Stream<Revision> revisions(Publication published) {
    Publication.Stop stop = published.stop();
    Stream<Revision> stopped =
        stop == null ? Stream.empty() : Stream.of(new Revision(stop.version(), stop.index()));
    return Stream.concat(
        Stream.concat(Stream.of(published.loaded()), published.refused()), stopped);
  }

  /// The last write of which a reader knows. Its version is empty if none says it.
  public Revision newest() {
    return publications()
        .flatMap(FolderRollout::revisions)
        .filter(it -> it.index() <= folderIndex)
        .max(Comparator.comparingLong(Revision::index).thenComparing(Revision::version))
        .orElse(Revision.NONE);
  }

  /// Returns empty unless the rollout of the present files has stopped.
  public Optional<Halt> halt() {
    Revision newest = newest();
    return readers.stream()
        .flatMap(it -> objections(it, newest))
        .max(Comparator.comparing(Halt::isRefusal));
  }

  /// Whether it has stopped at a write that may not be the last. The removal of tombstones also
  /// raises the index of a folder.
  public boolean mayHaveResumed() {
    return newest().index() < folderIndex && halt().isPresent();
  }

  /// Whether all readers in discovery run the present files, and none has them on probation.
  public boolean isComplete() {
    Revision newest = newest();
    return newest.index() == folderIndex
        && halt().isEmpty()
        && readers.stream()
            .filter(it -> !Bake.isOut(it))
            .allMatch(it ->
                it.state() != Instance.State.STARTING
                    && it.publication() != null
                    && it.publication().loaded().version().equals(newest.version())
                    && !it.publication().isOnProbation());
  }

  /// The index of the latest other files that a passing reader has proven or runs; 0 for none.
  public long lastGoodIndex() {
    String refused = newest().version();
    return readers.stream()
        .filter(it -> it.state() == Instance.State.PASSING)
        .flatMap(it -> Stream.ofNullable(it.publication()))
        .map(it -> Objects.requireNonNullElse(it.proven(), it.loaded()))
        .filter(it -> it.index() <= folderIndex && !it.version().equals(refused))
        .mapToLong(Revision::index)
        .max()
        .orElse(0);
  }

  private Stream<Halt> objections(Instance reader, Revision newest) {
    Publication published = Objects.requireNonNull(reader.publication());
    Publication.Refusal refusal = published.refusal();
    Publication.Stop stop = published.stop();
    if (refusal != null
        && refusal.revision().equals(newest)
        && !published.loaded().version().equals(newest.version())) {
      String reason = reader.name() + " has refused it: " + refusal.reason();
      return Stream.of(new Halt(reason, true, mayRetry()));
    }
    return stop != null && stop.index() == newest.index()
        ? Stream.of(new Halt(stop.reason(), stop.isFailure(), mayRetry()))
        : Stream.empty();
  }

  /// The Java libraries know no retry.
  private boolean mayRetry() {
    return publications().anyMatch(it -> !it.process().isEmpty());
  }

  private Stream<Publication> publications() {
    return readers.stream().flatMap(it -> Stream.ofNullable(it.publication()));
  }
}
