package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.http.call.ApiCall;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.server.kv.ChangeId;
import org.consulkv.server.kv.ChangeSet;

/// Answers the polls of streams of changes on a server.
///
/// Threading: thread-safe; each feed is added and removed by its own event loop.
public final class ChangeFeeds {
  private record FeedKey(EventLoop loop, Object audience, EventFormat format) {}

  private final ReadHandler reading;

  private final Map<FeedKey, ChangeFeed> feeds = new ConcurrentHashMap<>();

  public ChangeFeeds(ReadHandler reading) {
    this.reading = reading;
  }

  /// Whether a request to `/v1/kv` is a poll.
  public static boolean isPoll(ApiCall call) {
    return call.query().has(ChangePoll.AFTER) && ChangeStream.isRequested(call);
  }

  /// Answers a poll, now or after the next change.
  public void answer(ApiCall call, ReadOptions options) {
    call.api().routing().require(call);
    ChangeId after = ChangeId.parse(call.query().first(ChangePoll.AFTER), ChangePoll.AFTER);
    long waitNanos = options.blocks() ? reading.waitNanos(options.maxWait()) : 0;
    // Even for a stale read, a server that is behind the client has to catch up first.
    boolean isBehind = after.index() > call.api().operations().index();
    reading.afterBarrier(
        call,
        isBehind ? ReadOptions.PLAIN : options,
        () -> new ChangePoll(this, call, after, !options.blocks()).start(waitNanos));
  }

  /// Adds a poll that has these changes to the feed of its audience.
  ChangeFeed subscribe(ChangePoll poll, EventLoop loop, ChangeSet seen, EventFormat format) {
    FeedKey key = new FeedKey(loop, seen.audience(), format);
    ChangeFeed feed = feeds.get(key);
    if (feed == null) {
      feed = new ChangeFeed(loop, seen, format, () -> feeds.remove(key));
      feeds.put(key, feed);
    }
    feed.add(poll);
    return feed;
  }
}
