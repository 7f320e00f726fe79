package org.consulkv.gossip.swim;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.consulkv.base.collection.OrderedKey;
import org.consulkv.gossip.swim.SwimEffect.Conflict;
import org.consulkv.gossip.swim.SwimMessage.Alive;

/// Decides between two members with the same name or the same id. The known member may have stopped
/// a moment ago and restarted as the other one, long before the failure detector notices that. So
/// both are pinged, and the claimant replaces the known member only if it alone answers.
///
/// Threading: confined to the gossip loop.
final class ConflictChecks {
  /// Further claims are dropped; state exchanges repeat them.
  private static final int MAX_CHECKS = 1024;

  private final SwimContext context;
  private final FailureDetector detector;

  /// The latest claim of each claimant that is being checked.
  private final Map<Claimant, Alive> claims = new HashMap<>();

  private record Claimant(String name, Address address) implements Comparable<Claimant> {
    @Override
    public int compareTo(Claimant other) {
      return OrderedKey.compare(this, other);
    }
  }

  ConflictChecks(SwimContext context, FailureDetector detector) {
    this.context = context;
    this.detector = detector;
  }

  /// Checks a claim to the name or the id of a known member, which may be this one.
  ///
  /// @param onReplaced receives the claim if the claimant answers and the known member does not
  /// @param onOutdated receives the claim if the claimant does not answer
  void check(
      Alive claim, MemberEntry holder, Consumer<Alive> onReplaced, Consumer<Alive> onOutdated) {
    Claimant claimant = new Claimant(claim.node().name(), claim.node().address());
    if (claims.computeIfPresent(claimant, (_, first) -> later(first, claim)) != null
        || claims.size() >= MAX_CHECKS) {
      return;
    }
    claims.put(claimant, claim);
    detector.confirm(
        claim.node(),
        null,
        claimantAnswers -> {
          if (claimantAnswers) {
            checkHolder(claimant, claim, holder, onReplaced);
          } else {
            onOutdated.accept(finish(claimant, claim));
          }
        });
  }

  private void checkHolder(
      Claimant claimant, Alive claim, MemberEntry holder, Consumer<Alive> onReplaced) {
    Node known = holder.node();
    Consumer<Boolean> decide =
        holderAnswers -> {
          Alive latest = finish(claimant, claim);
          if (holderAnswers) {
            context.emit(new Conflict(known, latest.node()));
          } else if (context.memberList.find(known.name()) == holder
              && holder.node().address().equals(known.address())) {
            onReplaced.accept(latest);
          }
        };
    if (context.isSelf(holder)) {
      decide.accept(true);
    } else {
      detector.confirm(known, new Alive(holder.incarnation(), known), decide);
    }
  }

  private Alive finish(Claimant claimant, Alive first) {
    Alive latest = claims.remove(claimant);
    return latest == null ? first : latest;
  }

  private static Alive later(Alive one, Alive other) {
    return other.incarnation() > one.incarnation() ? other : one;
  }
}
