package org.consulkv.consensus.peer;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.consulkv.ports.ServerCondition;

/// The voters as one server sees them at one moment.
///
/// @param voters their ids, which may include that server
/// @param reports of the other servers that answer, by id
public record Electorate(List<String> voters, Map<String, PeerHealth> reports) {
  /// Whether the other voters with this property are a majority of all voters.
  public boolean hasMajority(Predicate<PeerHealth> property) {
    return 2 * others(property).size() > voters.size();
  }

  /// The other voters with this property, the fastest disk first.
  public List<String> others(Predicate<PeerHealth> property) {
    return reports.entrySet().stream()
        .filter(peer -> voters.contains(peer.getKey()) && property.test(peer.getValue()))
        .sorted(Comparator.comparingLong(peer -> peer.getValue().delays().diskMillis()))
        .map(Map.Entry::getKey)
        .toList();
  }

  /// The voters besides `self` that do not answer, or lack this property.
  public List<String> without(String self, Predicate<PeerHealth> property) {
    List<String> present = others(property);
    return voters.stream()
        .filter(id -> !id.equals(self) && !present.contains(id))
        .sorted()
        .toList();
  }

  /// Whether a server could lead. One that rewrites its files works as usual meanwhile.
  public static boolean isFit(PeerHealth report) {
    return report.condition().isHealthy()
        || report.condition().cause() == ServerCondition.Cause.REWRITING_FILES;
  }
}
