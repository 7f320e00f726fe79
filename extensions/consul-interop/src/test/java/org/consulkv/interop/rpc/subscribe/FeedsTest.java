package org.consulkv.interop.rpc.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.base.binary.Bytes;
import org.consulkv.interop.rpc.subscribe.SubscribeRequest.Query;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.limits.memory.Account;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.consulkv.testkit.machine.Await;
import org.junit.jupiter.api.Test;

class FeedsTest {
  private static final Query WEB = new Query("web", false, "dc1", "");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final Set<Boolean> answered = new HashSet<>();
  private final Account memory = new Account(1 << 20);
  private final RpcMethods.RpcHandler refusing =
      _ -> CompletableFuture.failedFuture(new RpcException(RpcException.Reason.REFUSED, "refused"));

  @Test
  void servesOthersAfterASubscriberThrew() {
    var feeds = new Feeds(refusing, memory);

    assertThat(
            join(
                feeds,
                () -> {
                  throw new IllegalStateException("a bug");
                }))
        .succeedsWithin(TIMEOUT);
    assertThat(join(feeds, () -> {})).succeedsWithin(TIMEOUT);
  }

  @Test
  void aReadThatCannotStartEndsItsSubscribersAndFreesItsTurn() {
    var feeds =
        new Feeds(
            _ -> {
              throw new IllegalStateException("a bug");
            },
            memory);

    for (int i = 0; i < 40; i++) {
      assertThat(join(feeds, () -> {})).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void readsForASecondCallerBeforeTheBacklogOfTheFirst() {
    var proceed = new CompletableFuture<Boolean>();
    List<Boolean> readsOfWeb = new CopyOnWriteArrayList<>();
    var feeds =
        new Feeds(
            request -> {
              readsOfWeb.add(request.toUtf8().contains("web"));
              return proceed.thenCompose(_ -> refusing.answer(request));
            },
            memory);
    for (int i = 0; i < 100; i++) {
      var _ = join(feeds, new Query("service-" + i, false, "dc1", "noisy"), () -> {});
    }
    CompletableFuture<GrpcStatus> other = join(feeds, () -> {});

    proceed.complete(true);

    assertThat(other).succeedsWithin(TIMEOUT);
    assertThat(readsOfWeb.indexOf(true)).isEqualTo(33);
  }

  @Test
  void countsTheViewsThatItKeepsWhileItWaits() {
    var change = new CompletableFuture<Bytes>();
    var feeds = new Feeds(request -> answerOnce(request, change), memory);

    CompletableFuture<GrpcStatus> first = join(feeds, () -> {});
    Await.until(() -> memory.usedBytes() > 0);
    var second = join(feeds, new Query("other", false, "dc1", ""), () -> {});

    assertThat(second)
        .succeedsWithin(TIMEOUT)
        .extracting(GrpcStatus::code)
        .isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
    assertThat(first).isNotDone();
    change.completeExceptionally(new RpcException(RpcException.Reason.REFUSED, "refused"));
    Await.until(() -> memory.usedBytes() == 0);
  }

  /// Answers the first read of a service with an instance that takes most of the memory.
  private CompletableFuture<Bytes> answerOnce(Bytes request, CompletableFuture<Bytes> later) {
    String reply =
        """
        [{"Index":1,"Whole":true},
         {"Id":"YQ==","Instance":{"Node":{"Node":"n"},"Service":{"ID":"s","Address":"%s"}}}]
        """
            .formatted("a".repeat(300_000));
    return answered.add(request.toUtf8().contains("web"))
        ? CompletableFuture.completedFuture(Bytes.utf8(reply))
        : later;
  }

  private static CompletableFuture<GrpcStatus> join(Feeds feeds, Runnable atEnd) {
    return join(feeds, WEB, atEnd);
  }

  private static CompletableFuture<GrpcStatus> join(Feeds feeds, Query query, Runnable atEnd) {
    var ended = new CompletableFuture<GrpcStatus>();
    feeds.join(
        query,
        new Feeds.Subscriber() {
          @Override
          public RpcPeer peer() {
            return RpcPeer.SELF;
          }

          @Override
          public CallerId caller() {
            return CallerId.ofToken(query.token());
          }

          @Override
          public void update(View view) {}

          @Override
          public void end(GrpcStatus status) {
            ended.complete(status);
            atEnd.run();
          }
        });
    return ended;
  }
}
