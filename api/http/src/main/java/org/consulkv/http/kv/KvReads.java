package org.consulkv.http.kv;

import java.util.List;
import java.util.Optional;
import org.consulkv.http.read.ReadResult;
import org.consulkv.http.read.SelfFilteringQuery;
import org.consulkv.ports.Bytes;
import org.consulkv.server.access.Access;
import org.consulkv.server.access.Authorizer;
import org.consulkv.server.access.Resource;
import org.consulkv.server.blocking.BlockingQuery;
import org.consulkv.server.kv.HistoryErrors;
import org.consulkv.state.Indexed;
import org.consulkv.state.Snapshot;
import org.consulkv.state.history.HistoryPoint;
import org.consulkv.state.history.HistoryQueries;
import org.consulkv.state.history.HistoryUnavailableException;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvEntry;
import org.consulkv.state.kv.KvQueries;
import org.consulkv.state.radix.WatchSet;

/// The queries of `GET /v1/kv`: one key, `?recurse` and `?keys`; and the past of one key.
final class KvReads {
  private KvReads() {}

  record One(Key key, boolean raw, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<KvEntry>>> {
    @Override
    public Indexed<ReadResult<Optional<KvEntry>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<KvEntry>> entry = KvQueries.get(snapshot, watches, key);
      return new Indexed<>(
          entry.index(),
          new ReadResult<>(entry.value(), raw ? KvFormats.RAW : KvFormats.ENTRY, pretty));
    }
  }

  record Recurse(Key prefix, boolean pretty) implements BlockingQuery<ReadResult<List<KvEntry>>> {
    @Override
    public Indexed<ReadResult<List<KvEntry>>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<List<KvEntry>> entries = KvQueries.list(snapshot, watches, prefix);
      return new Indexed<>(
          entries.index(), new ReadResult<>(entries.value(), KvFormats.ENTRIES, pretty));
    }
  }

  record Keys(Key prefix, Optional<Bytes> separator, boolean pretty, Authorizer caller)
      implements SelfFilteringQuery<List<Key>> {
    /// Callers that may read all keys share one query.
    @Override
    public Keys forCaller(Authorizer other) {
      return new Keys(
          prefix,
          separator,
          pretty,
          other.allows(Resource.KEY, Access.READ) ? Authorizer.UNRESTRICTED : other);
    }

    @Override
    public Indexed<ReadResult<List<Key>>> evaluate(Snapshot snapshot, WatchSet watches) {
      var readable = new ReadableKeys(caller);
      Indexed<List<Key>> keys =
          caller.equals(Authorizer.UNRESTRICTED)
              ? KvQueries.keys(snapshot, watches, prefix, separator)
              : KvQueries.keys(snapshot, watches, prefix, separator, readable);
      return new Indexed<>(
          keys.index(),
          new ReadResult<>(
              keys.value(),
              prefix.encoded().isEmpty() ? KvFormats.ALL_KEYS : KvFormats.KEYS,
              pretty,
              readable.hasHidden()));
    }
  }

  record Detailed(Key key, boolean pretty) implements BlockingQuery<ReadResult<KvPage>> {
    @Override
    public Indexed<ReadResult<KvPage>> evaluate(Snapshot snapshot, WatchSet watches) {
      Indexed<Optional<KvEntry>> found = KvQueries.get(snapshot, watches, key);
      KvPage page = KvPage.Entries.withDetails(found.value().stream().toList(), snapshot);
      return new Indexed<>(found.index(), new ReadResult<>(page, new KvPage.Format(null), pretty));
    }
  }

  record Past(Key key, HistoryPoint at, boolean raw, boolean pretty)
      implements BlockingQuery<ReadResult<Optional<KvEntry>>> {
    @Override
    public Indexed<ReadResult<Optional<KvEntry>>> evaluate(Snapshot snapshot, WatchSet watches) {
      try {
        Optional<KvEntry> entry =
            HistoryQueries.get(snapshot, key, HistoryQueries.indexOf(snapshot, at));
        return new Indexed<>(
            KvQueries.get(snapshot, watches, key).index(),
            new ReadResult<>(entry, raw ? KvFormats.RAW : KvFormats.ENTRY, pretty));
      } catch (HistoryUnavailableException e) {
        throw HistoryErrors.of(e.reason());
      }
    }
  }

  record Versions(Key key, int limit, boolean pretty)
      implements BlockingQuery<ReadResult<List<HistoryQueries.Version>>> {
    @Override
    public Indexed<ReadResult<List<HistoryQueries.Version>>> evaluate(
        Snapshot snapshot, WatchSet watches) {
      try {
        return new Indexed<>(
            KvQueries.get(snapshot, watches, key).index(),
            new ReadResult<>(
                HistoryQueries.versions(snapshot, key, limit), KvFormats.VERSIONS, pretty));
      } catch (HistoryUnavailableException e) {
        throw HistoryErrors.of(e.reason());
      }
    }
  }
}
