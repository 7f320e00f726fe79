package org.consulkv.gossip.net;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consulkv.gossip.net.PoolConfig.MemberAdmission;
import org.consulkv.gossip.serf.Serf;
import org.consulkv.gossip.swim.Node;
import org.consulkv.gossip.swim.NodeRecord;
import org.consulkv.gossip.swim.NodeState;

/// Decides whether this member merges the state of another one. Both sides of an exchange reach the
/// same result, so the side that asked can report the reason to its operator.
///
/// Threading: confined to the gossip loop.
final class JoinCheck {
  /// Further pairs of members with one id are left to the membership protocol, which refuses them
  /// one by one.
  private static final int MAX_PAIRS = 8;

  /// Each waiting check holds the state of another member in memory.
  private static final int MAX_WAITING = 4;

  private final Serf serf;
  private final MemberAdmission admission;
  private final Function<Node, CompletableFuture<Boolean>> answers;

  private int waiting;

  /// @param answers pings a member; never fails
  JoinCheck(
      Serf serf, MemberAdmission admission, Function<Node, CompletableFuture<Boolean>> answers) {
    this.serf = serf;
    this.admission = admission;
    this.answers = answers;
  }

  /// Returns why the other member's state must not be merged. A join is also refused if two members
  /// that answer have the same id. If one does not answer, it is the other's former name.
  CompletableFuture<Optional<String>> refusalReason(List<NodeRecord> other, boolean join) {
    Optional<String> refused =
        alive(other).stream()
            .filter(node -> !isKnown(node))
            .flatMap(node -> admission.refusalReason(node).stream())
            .findFirst();
    CompletableFuture<Optional<String>> reason = CompletableFuture.completedFuture(refused);
    if (refused.isPresent() || !join || waiting >= MAX_WAITING) {
      return reason;
    }
    int pairs = 0;
    for (Node node : alive(other)) {
      NodeRecord known = serf.findOtherWithId(node).orElse(null);
      if (known != null && known.state() == NodeState.ALIVE && pairs++ < MAX_PAIRS) {
        reason =
            reason.thenCombine(conflict(node, known.node()), (first, next) -> first.or(() -> next));
      }
    }
    waiting++;
    return reason.whenComplete((_, _) -> waiting--);
  }

  /// Whether one of these members has the name or the id of another member that is known here.
  boolean hasRival(List<NodeRecord> other) {
    return alive(other).stream()
        .filter(node -> !isKnown(node))
        .anyMatch(node -> isKnownElsewhere(node) || serf.findOtherWithId(node).isPresent());
  }

  private boolean isKnownElsewhere(Node node) {
    return serf.findRecord(node.name())
        .filter(known -> !known.node().address().equals(node.address()))
        .isPresent();
  }

  /// Whether a member with the same description was admitted before.
  boolean isKnown(Node node) {
    return serf.findRecord(node.name()).filter(known -> known.node().equals(node)).isPresent();
  }

  private CompletableFuture<Optional<String>> conflict(Node node, Node known) {
    String reason =
        "Member '"
            + node.name()
            + "' has conflicting node ID '"
            + admission.id(node)
            + "' with member '"
            + known.name()
            + "'";
    return answers
        .apply(node)
        .thenCombine(
            answers.apply(known), (one, other) -> Optional.of(reason).filter(_ -> one && other));
  }

  static List<Node> alive(List<NodeRecord> records) {
    return records.stream()
        .filter(record -> record.state() == NodeState.ALIVE)
        .map(NodeRecord::node)
        .toList();
  }
}
