package org.consulkv.consulrpc.subscribe;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.consulrpc.subscribe.SubscribeRequest.Query;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.ports.rpc.RpcMethods;
import org.consulkv.ports.rpc.RpcPeer;
import org.junit.jupiter.api.Test;

class FeedsTest {
  private static final Query WEB = new Query("web", false, "dc1", "");
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final RpcMethods.RpcHandler refusing =
      _ -> CompletableFuture.failedFuture(new RpcException(RpcException.Reason.REFUSED, "refused"));

  @Test
  void servesOthersAfterASubscriberThrew() {
    var feeds = new Feeds(refusing);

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
        new Feeds(_ -> {
          throw new IllegalStateException("a bug");
        });

    for (int i = 0; i < 40; i++) {
      assertThat(join(feeds, () -> {})).succeedsWithin(TIMEOUT);
    }
  }

  @Test
  void readsForASecondCallerBeforeTheBacklogOfTheFirst() {
    var proceed = new CompletableFuture<Boolean>();
    List<Boolean> readsOfWeb = new CopyOnWriteArrayList<>();
    var feeds =
        new Feeds(request -> {
          readsOfWeb.add(request.toUtf8().contains("web"));
          return proceed.thenCompose(_ -> refusing.answer(request));
        });
    for (int i = 0; i < 100; i++) {
      var _ = join(feeds, new Query("service-" + i, false, "dc1", "greedy"), () -> {});
    }
    CompletableFuture<GrpcStatus> other = join(feeds, () -> {});

    proceed.complete(true);

    assertThat(other).succeedsWithin(TIMEOUT);
    assertThat(readsOfWeb.indexOf(true)).isEqualTo(33);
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
