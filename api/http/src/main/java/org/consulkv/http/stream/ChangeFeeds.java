package org.consulkv.http.stream;

import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.consulkv.http.read.ReadHandler;
import org.consulkv.http.read.ReadOptions;
import org.consulkv.http.route.ApiRequest;
import org.consulkv.server.engine.log.QueryOptions;
import org.consulkv.server.keyvalue.kv.ChangeId;
import org.consulkv.server.keyvalue.kv.ChangeSet;
import org.jspecify.annotations.Nullable;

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
  public static boolean isPoll(ApiRequest request) {
    return request.query().has(ChangePoll.AFTER) && ChangeStream.isRequested(request);
  }

  /// Answers a poll, now or after the next change.
  public void answer(ApiRequest request, ReadOptions options) {
    ChangeId after = ChangePoll.positionOf(request);
    // Even for a stale read, a server that is behind the client has to catch up first.
    QueryOptions query = options.query(ReadHandler.queryBytes(request)).staleFrom(after.index());
    boolean waits = options.blocks() && !request.query().has(RowPolls.AT_ONCE);
    Duration wait = Duration.ofNanos(waits ? reading.waitNanos(options.maxWait()) : 0);
    new ChangePoll(this, request, after, !waits).start(request.passes().admitted(), query, wait);
  }

  /// Adds a poll that has these changes to the feed of its audience.
  ///
  /// @return null if the feed is ahead of the poll, which must read again
  @Nullable ChangeFeed subscribe(
      ChangePoll poll, EventLoop loop, ChangeSet seen, EventFormat format) {
    FeedKey key = new FeedKey(loop, seen.audience(), format);
    ChangeFeed feed = feeds.get(key);
    if (feed == null) {
      feed = new ChangeFeed(loop, seen, format, () -> feeds.remove(key));
      feeds.put(key, feed);
    }
    return feed.add(poll, seen) ? feed : null;
  }
}
