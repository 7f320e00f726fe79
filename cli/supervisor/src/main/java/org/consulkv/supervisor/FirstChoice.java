package org.consulkv.supervisor;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.consulkv.folder.FolderWatch;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;

/// The files with which a process starts its program. A start is no turn, so it avoids a version
/// that is refused, or that nobody has proven.
sealed interface FirstChoice {

  /// The fallback that an earlier process has left. The newest keys then wait for their turn.
  record Kept() implements FirstChoice {}

  /// The newest keys.
  record Newest() implements FirstChoice {}

  /// A version of its peers, if the instance has it or the history does.
  ///
  /// @param candidates the best first
  /// @param otherwise [Kept] or [Newest]
  record OfPeers(List<Revision> candidates, FirstChoice otherwise) implements FirstChoice {}

  /// @param own has adopted the refusals of the peers. It has loaded what an earlier process has
  ///   left, or [Revision#NONE].
  static FirstChoice of(Publication own, FolderWatch.Keys newest, Peers peers) {
    String version = newest.revision().version();
    Predicate<Revision> isAllowed = it -> !own.isRefused(it.version(), newest.retry());
    boolean isRefused = !isAllowed.test(newest.revision());
    boolean hasProven =
        !Objects.requireNonNullElse(own.proven(), Revision.NONE).version().isEmpty();
    boolean needsNoTurn =
        !own.takesTurns() || peers.proven().stream().anyMatch(it -> it.version().equals(version));
    if (needsNoTurn && !isRefused) {
      return new Newest();
    } else if (hasProven) {
      return new Kept();
    }
    boolean mayKeep =
        isRefused && !own.loaded().version().isEmpty() && isAllowed.test(own.loaded());
    FirstChoice otherwise = mayKeep ? new Kept() : new Newest();
    List<Revision> candidates =
        (peers.proven().isEmpty() ? peers.loaded() : peers.proven())
            .stream().filter(isAllowed).distinct().toList();
    return candidates.isEmpty() || candidates.getFirst().version().equals(version)
        ? otherwise
        : new OfPeers(candidates, otherwise);
  }
}
