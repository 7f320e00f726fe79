package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.call.RequestRouting;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.Server;
import org.consulkv.state.Snapshot;

/// Answers the polls of streams of changes on a server.
///
/// Threading: thread-safe; each feed is added and removed by its own event loop.
public final class ChangeFeeds {
  private record FeedKey(EventLoop loop, ChangeView view) {}

  private final ReadHandler reading;
  private final RequestRouting routing;
  private final Server server;
  private final Map<FeedKey, ChangeFeed> feeds = new ConcurrentHashMap<>();

  public ChangeFeeds(ReadHandler reading, RequestRouting routing, Server server) {
    this.reading = reading;
    this.routing = routing;
    this.server = server;
  }

  /// Whether a request to `/v1/kv` is a poll.
  public static boolean isPoll(ApiCall call) {
    return call.query().has(ChangePoll.AFTER) && ChangeStream.isRequested(call);
  }

  /// Answers a poll, now or after the next change.
  public void answer(ApiCall call, ReadOptions options) {
    routing.require(call);
    ChangeId after = ChangeId.parse(call.query().first(ChangePoll.AFTER), ChangePoll.AFTER);
    long waitNanos = options.blocks() ? reading.waitNanos(options.maxWait()) : 0;
    // Even for a stale read, a server that is behind the client has to catch up first.
    boolean isBehind = after.index() > reading.snapshot().index();
    reading.afterBarrier(
        call,
        isBehind ? ReadOptions.PLAIN : options,
        () -> new ChangePoll(this, server, call, after, !options.blocks()).start(waitNanos));
  }

  /// Adds a poll that has all changes up to the snapshot to the feed of its view.
  ChangeFeed subscribe(ChangePoll poll, EventLoop loop, ChangeView view, Snapshot snapshot) {
    FeedKey key = new FeedKey(loop, view);
    ChangeFeed feed = feeds.get(key);
    if (feed == null) {
      feed = new ChangeFeed(server.store(), loop, view, snapshot, () -> feeds.remove(key));
      feeds.put(key, feed);
    }
    feed.add(poll);
    return feed;
  }
}
