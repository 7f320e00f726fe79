package org.consulkv.cache.saved;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.FileErrors;
import org.consulkv.cache.view.ViewCalls.SavedHeader;
import org.consulkv.cache.view.ViewCalls.SavedPart;
import org.consulkv.cache.view.ViewCalls.SavedView;
import org.consulkv.cache.view.Views;
import org.consulkv.ports.Clock;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.engine.view.Subject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which views reach the disk, and restores them at the next start.
///
/// Threading: guarded by its own lock; methods block.
final class SavedViews {
  private static final Logger LOG = LoggerFactory.getLogger("agent.last_known");

  /// The file is ignored if the clock is further behind its time of writing, because the age of
  /// answers and the expiry of tokens would be unknown.
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  /// A view that does not change must not grow old in the file while servers confirm it.
  private static final Duration REFRESH = Duration.ofMinutes(10);

  private final SavedViewsFile file;
  private final String datacenter;
  private final String nodeId;
  private final List<Bytes> keyPrefixes;

  private final Views views;
  private final Clock clock;

  /// The time since the file that is being read was written; null before its header.
  private @Nullable Duration elapsed;

  /// The views from the file whose operations are not declared yet; dropped by the first save.
  private final List<SavedView> remaining = new ArrayList<>();

  private long savedViewChanges;
  private long savedNanos;
  private boolean outdated;

  SavedViews(
      SavedViewsFile file,
      String datacenter,
      String nodeId,
      List<String> keyPrefixes,
      Views views) {
    this.views = views;
    clock = views.context().clock();
    savedNanos = clock.nanos();
    this.file = file;
    this.datacenter = datacenter;
    this.nodeId = nodeId;
    this.keyPrefixes = keyPrefixes.stream().map(Bytes::utf8).toList();
  }

  /// Reads the file. One that cannot be used is ignored, and replaced by the next [#save].
  synchronized void restore() {
    outdated = Files.exists(file.path());
    try {
      file.read(this::restore);
    } catch (IOException e) {
      ignore(FileErrors.describe(e));
    } catch (RpcException e) {
      ignore(String.valueOf(e.getMessage()));
    }
  }

  private boolean restore(SavedPart part) {
    Duration since = elapsed;
    if (since == null) {
      return part.header().filter(this::accept).isPresent();
    }
    part.view()
        .filter(view -> !views.restore(view, since, this::maySave))
        .ifPresent(remaining::add);
    return true;
  }

  synchronized void restoreRemaining() {
    try {
      remaining.removeIf(
          view -> views.restore(view, Objects.requireNonNull(elapsed), this::maySave));
    } catch (RpcException e) {
      ignore(String.valueOf(e.getMessage()));
    }
  }

  private boolean accept(SavedHeader header) {
    Duration since = Duration.between(header.writtenAt(), clock.now());
    if (!header.datacenter().equals(datacenter) || !header.nodeId().equals(nodeId)) {
      ignore("they belong to another node or datacenter");
    } else if (since.plus(CLOCK_TOLERANCE).isNegative()) {
      ignore("the clock is behind the time at which they were saved");
    } else {
      elapsed = since.isNegative() ? Duration.ZERO : since;
    }
    return elapsed != null;
  }

  private void ignore(String reason) {
    LOG.atWarn()
        .addKeyValue("file", file.path())
        .addKeyValue("error", reason)
        .log("ignoring the saved stale answers");
  }

  private boolean maySave(Subject<?> subject) {
    return subject.keys().stream()
        .allMatch(key -> keyPrefixes.stream().anyMatch(key.encoded()::startsWith));
  }

  /// Writes the file if anything has changed.
  synchronized void save() throws IOException {
    remaining.clear();
    long viewChanges = views.changes();
    long nowNanos = clock.nanos();
    outdated |=
        viewChanges != savedViewChanges
            || (views.size() > 0 && nowNanos - savedNanos >= REFRESH.toNanos());
    if (outdated) {
      file.write(parts().iterator());
      savedViewChanges = viewChanges;
      savedNanos = nowNanos;
      outdated = false;
    }
  }

  private Stream<SavedPart> parts() {
    var header = new SavedHeader(datacenter, nodeId, clock.now());
    return Stream.concat(
        Stream.of(new SavedPart(Optional.of(header), Optional.empty())),
        views.save(this::maySave).map(view -> new SavedPart(Optional.empty(), Optional.of(view))));
  }
}
