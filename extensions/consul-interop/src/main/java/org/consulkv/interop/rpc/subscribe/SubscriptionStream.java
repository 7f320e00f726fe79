package org.consulkv.interop.rpc.subscribe;

import io.netty.handler.codec.http2.Http2StreamChannel;
import io.netty.util.AsciiString;
import java.io.IOException;
import java.util.Objects;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.memory.Account;
import org.consulkv.limits.memory.OutputBudget;
import org.consulkv.ports.rpc.RpcPeer;
import org.jspecify.annotations.Nullable;

/// One subscription: sends a snapshot and then changes.
///
/// It has one write in progress, of bytes that all subscribers share. An agent that reads slowly
/// skips the views in between, and one that has stalled is closed when memory is short.
///
/// Threading: the connection's event loop, except the methods of [Feeds.Subscriber].
final class SubscriptionStream extends GrpcStream implements Feeds.Subscriber {
  private static final String PATH = "/subscribe.StateChangeSubscription/Subscribe";

  /// The default limit of gRPC clients for a message.
  private static final int MAX_EVENT_BYTES = 4 << 20;

  private final Feeds feeds;
  private @Nullable SubscribeRequest request;
  private @Nullable View sent;
  private @Nullable View latest;
  private boolean writing;

  SubscriptionStream(
      Http2StreamChannel channel,
      Feeds feeds,
      RpcPeer peer,
      Account streams,
      Subscriptions.ServerState server) {
    super(channel, peer, streams, server);
    this.feeds = feeds;
  }

  @Override
  boolean serves(@Nullable CharSequence path) {
    return AsciiString.contentEquals(path, PATH);
  }

  @Override
  void onRequest(byte[] message) throws IOException {
    SubscribeRequest decoded = SubscribeRequest.decode(message);
    if (!decoded.unsupported().isEmpty()) {
      finish(GrpcStatus.UNIMPLEMENTED, "this server does not support " + decoded.unsupported());
    } else if (decoded.query().service().isEmpty()) {
      finish(GrpcStatus.INVALID_ARGUMENT, "the request names no service");
    } else if (admit(decoded.query().token(), decoded.query().memoryBytes())) {
      request = decoded;
      feeds.join(decoded.query(), this);
    }
  }

  @Override
  public RpcPeer peer() {
    return peer;
  }

  @Override
  public void update(View view) {
    onLoop(() -> {
      latest = view;
      sendLatest();
    });
  }

  /// An agent keeps answering from the instances that it has while its subscription fails. If it
  /// cannot read them any more, it is reset first, and gets the error when it subscribes again.
  @Override
  public void end(GrpcStatus status) {

    onLoop(
        () -> finish(status.lasting() && (sent != null || resumes()) ? GrpcStatus.RESET : status));
  }

  private boolean resumes() {
    return request != null && request.resumes();
  }

  private void sendLatest() {
    View view = latest;
    if (isEnded() || writing || view == null || view.equals(sent)) {
      return;
    }
    Bytes events = sent == null ? view.snapshot() : view.changesSince(sent);
    if (sent == null) {
      beginResponse();
      if (resumes()) {
        var _ = channel.write(data(view.newSnapshotFollows()));
      }
    } else if (events.length() > MAX_EVENT_BYTES) {
      finish(GrpcStatus.RESET); // a snapshot has an event for each instance
      return;
    }
    sent = view;
    if (!events.isEmpty()) {
      write(events, view);
    }
  }

  private void write(Bytes events, View view) {
    writing = true;
    var written = channel.writeAndFlush(data(events));
    if (!written.isDone()) {
      OutputBudget.Charge charge =
          OutputBudget.PROCESS.charge(caller(), 0, new OutputBudget.Shared(view, view.bytes()));
      var _ = charge.beginWait(() -> onLoop(this::close));
      written.addListener(_ -> charge.end());
    }
    written.addListener(_ -> {
      writing = false;
      if (written.isSuccess()) {
        sendLatest();
      } else {
        close();
      }
    });
  }

  @Override
  void finish(GrpcStatus status) {
    latest = null;
    super.finish(status);
  }

  @Override
  void onClosed(Runnable free) {
    feeds.leave(Objects.requireNonNull(request).query(), this, free);
  }
}
