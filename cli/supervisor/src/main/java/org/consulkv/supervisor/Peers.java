package org.consulkv.supervisor;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.consulkv.rollout.Instance;
import org.consulkv.rollout.InstanceList;
import org.consulkv.rollout.Publication;
import org.consulkv.rollout.Revision;

/// What the instances that read one folder know about its versions. An earlier process of this
/// instance may be among them.
///
/// @param proven one entry for each instance that has proven files, the latest first
/// @param loaded what they run, the earliest first
record Peers(List<Revision> proven, List<Revision> loaded, List<Revision> refused) {
  static final Peers NONE = new Peers(List.of(), List.of(), List.of());

  static Peers of(InstanceList list, String prefix) {
    List<Publication> all =
        list.instances().stream()
            .flatMap(it -> withProof(it, list.cluster()))
            .filter(it -> it.prefix().equals(prefix))
            .toList();
    Comparator<Revision> byIndex = Comparator.comparingLong(Revision::index);
    return new Peers(
        all.stream()
            .map(it -> Objects.requireNonNullElse(it.proven(), Revision.NONE))
            .filter(it -> !it.version().isEmpty())
            .sorted(byIndex.reversed())
            .toList(),
        all.stream().map(Publication::loaded).sorted(byIndex).toList(),
        all.stream().flatMap(Publication::refused).toList());
  }

  /// A reader that does not publish what it has proven vouches for what it passes with.
  private static Stream<Publication> withProof(Instance instance, String cluster) {
    Publication published = instance.publication();
    if (published == null) {
      return Stream.empty();
    }
    return Stream.of(published)
        .map(it -> it.inCluster(cluster))
        .map(it ->
            it.proven() == null && instance.state() == Instance.State.PASSING
                ? it.proving(it.loaded())
                : it);
  }

  /// Adds their refusals to a publication. An instance trusts its own proof more than those.
  Publication adoptedBy(Publication own, Revision retry) {
    String trusted = Objects.requireNonNullElse(own.proven(), Revision.NONE).version();
    return own.adopting(refused.stream().filter(it -> !it.version().equals(trusted)).toList())
        .retrying(retry);
  }
}
