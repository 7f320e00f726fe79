package org.consulkv.gossip.net;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consulkv.gossip.serf.Member;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.gossip.serf.SerfEffect;
import org.jspecify.annotations.Nullable;

/// The members of the pool, for readers outside the gossip loop. The cost of a change does not
/// depend on the size of the pool: the list is copied only when it is read after a change.
///
/// Threading: guarded by its own lock.
final class PublishedMembers {
  private final Map<String, Member> byName = new LinkedHashMap<>();
  private @Nullable List<Member> list;

  /// Applies the changes among the effects of one step, so that readers see all or none of them.
  synchronized void update(List<SerfEffect> effects) {
    for (SerfEffect effect : effects) {
      if (effect instanceof SerfEffect.MemberChanged(var member)) {
        byName.put(member.name(), member);
        list = null;
      } else if (effect instanceof SerfEffect.EventOccurred(PoolEvent.Reaped(var member))) {
        byName.remove(member.name());
        list = null;
      }
    }
  }

  synchronized List<Member> all() {
    if (list == null) {
      list = List.copyOf(byName.values());
    }
    return list;
  }

  synchronized Optional<Member> find(String name) {
    return Optional.ofNullable(byName.get(name));
  }

  synchronized int size() {
    return byName.size();
  }
}
