package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.net.StateOffer;
import org.consulkv.gossip.serf.TagCodec;
import org.consulkv.gossip.swim.Address;
import org.consulkv.gossip.swim.Node;
import org.consulkv.testkit.time.VirtualTime;
import org.junit.jupiter.api.Test;

class ClusterBindingTest {
  /// The longest delay of each announcement of the cluster.
  private final List<Duration> announced = new ArrayList<>();

  private ClusterBinding meetFirstServer(int members) {
    var binding =
        new ClusterBinding(
            false, Set.of(), Optional.empty(), new VirtualTime(), new RecordedEffects(members));
    var server =
        new Node(
            "s1",
            new Address(Bytes.owning(new byte[] {127, 0, 0, 1}), 8301),
            TagCodec.encode(MemberTags.withCluster(Map.of("role", "consul"), "a")),
            PoolSettings.VERSIONS);
    var offer =
        new StateOffer(
            List.of(server),
            null,
            false,
            _ -> false,
            (_, _) -> CompletableFuture.completedFuture(true));
    assertThat(binding.review(offer)).isCompletedWithValue(new StateOffer.Merge());
    return binding;
  }

  @Test
  void anAgentOfASmallPoolAnnouncesItsClusterAtOnce() {
    assertThat(meetFirstServer(3).cluster()).isEqualTo("a");
    assertThat(announced).containsExactly(Duration.ZERO);
  }

  @Test
  void theAgentsOfALargePoolSpreadTheirAnnouncementsButAreBoundAtOnce() {
    assertThat(meetFirstServer(5_000).cluster()).isEqualTo("a");
    assertThat(announced).hasSize(1);
    assertThat(announced.getFirst()).isGreaterThan(Duration.ofMinutes(10));
  }

  private final class RecordedEffects implements ClusterBinding.Effects {
    private final int members;

    RecordedEffects(int members) {
      this.members = members;
    }

    @Override
    public void clusterChanged() {
      announced.add(Duration.ZERO);
    }

    @Override
    public void clusterFound(Duration maxDelay) {
      announced.add(maxDelay);
    }

    @Override
    public int members() {
      return members;
    }

    @Override
    public void moved() {}

    @Override
    public void save(BindingFile.Content content) {}

    @Override
    public void exchangeState(Address server) {}

    @Override
    public void replaced(String server) {}
  }
}
