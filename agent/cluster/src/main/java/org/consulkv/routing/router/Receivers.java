package org.consulkv.routing.router;

import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.routing.router.RoutedCall.Answer;
import org.jspecify.annotations.Nullable;

/// The agents to which one request may be sent, in rounds.
///
/// Threading: one step of its request at a time.
public interface Receivers {
  /// Returns an agent that has not been tried in this round. Returns null at the end of a round;
  /// the following call begins another.
  @Nullable InetSocketAddress next();

  /// Reports the call to the last result of [#next].
  default void sent(CompletableFuture<?> answer) {}

  default void failed(RpcException failure) {}

  /// Returns false if the other agents should be asked first.
  default boolean accepts(Answer answer) {
    return true;
  }

  /// The best answer that was not accepted.
  default @Nullable Answer fallback() {
    return null;
  }

  /// Says why no agent has answered.
  default OutageException unanswered() {
    return OutageException.noLeader();
  }

  /// The leader of this datacenter, once in each round, if it is another agent.
  final class Leader implements Receivers {
    private final Router.Leadership leadership;
    private boolean isTried;

    public Leader(Router.Leadership leadership) {
      this.leadership = leadership;
    }

    @Override
    public @Nullable InetSocketAddress next() {
      InetSocketAddress leader = isTried ? null : leadership.leader().orElse(null);
      isTried = leader != null;
      return leader;
    }
  }
}
