package org.consulkv.membership.pool;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import org.consulkv.base.binary.Bytes;
import org.consulkv.gossip.serf.MemberStatus;
import org.consulkv.gossip.serf.QueryFilter;
import org.consulkv.gossip.serf.QueryListener;
import org.consulkv.gossip.serf.QueryOptions;
import org.consulkv.server.engine.peer.FailureGossip;

/// Carries unwritten failures through the LAN pool, with a tag and a Serf query (ADR 0970). Both
/// pass through other members, so the agent needs no direct link to the leader. Consul's agents
/// forward them, and are never asked, because they lack the tag.
///
/// Threading: thread-safe.
public final class FailureChannel implements FailureGossip {
  private static final String QUERY = "ckv:failures";

  /// The number of other members that also forward each answer.
  private static final int RELAYS = 3;

  private final Pool lan;
  private final MemberEventPublisher events;
  private final Executor mayBlock;

  FailureChannel(Pool lan, MemberEventPublisher events, Executor mayBlock) {
    this.lan = lan;
    this.events = events;
    this.mayBlock = mayBlock;
  }

  /// Sets this agent's tag; an empty one removes it.
  public void announce(String tag) {
    lan.announceFailures(tag);
  }

  /// Sets the function that answers queries, which any member can send. It may block.
  public void answerWith(UnaryOperator<Bytes> answers) {
    events.onQuery(
        QUERY,
        query -> mayBlock.execute(() -> lan.await().answer(query, answers.apply(query.payload()))));
  }

  @Override
  public List<Announcement> announcements() {
    return lan.unconverted().stream()
        .filter(
            it -> it.status() == MemberStatus.ALIVE && !MemberTags.failures(it.tags()).isEmpty())
        .map(it ->
            new Announcement(
                it.name(), it.tags().getOrDefault("id", ""), MemberTags.failures(it.tags())))
        .toList();
  }

  @Override
  public CompletableFuture<Optional<Bytes>> ask(String member, Bytes query, Duration timeout) {
    var answer = new CompletableFuture<Optional<Bytes>>();
    lan.await()
        .query(
            QUERY,
            query,
            new QueryOptions(
                List.of(new QueryFilter.Named(List.of(member))), false, RELAYS, timeout),
            new QueryListener() {
              @Override
              public void answered(String from, Bytes payload) {
                if (from.equals(member)) {
                  answer.complete(Optional.of(payload));
                }
              }

              @Override
              public void ended() {
                answer.complete(Optional.empty());
              }
            });
    return answer;
  }
}
