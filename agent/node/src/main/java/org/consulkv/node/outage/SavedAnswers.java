package org.consulkv.node.outage;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.file.FileErrors;
import org.consulkv.node.outage.LastKnownCodec.SavedAnswer;
import org.consulkv.node.outage.LastKnownCodec.SavedHeader;
import org.consulkv.node.outage.LastKnownCodec.SavedPart;
import org.consulkv.node.outage.LastKnownCodec.SavedToken;
import org.consulkv.node.view.ViewCalls;
import org.consulkv.node.view.ViewCalls.SavedView;
import org.consulkv.node.view.Views;
import org.consulkv.ports.Clock;
import org.consulkv.ports.rpc.RpcException;
import org.consulkv.server.discovery.catalog.ServiceSubject;
import org.consulkv.server.engine.view.Subject;
import org.consulkv.server.keyvalue.kv.KeySubject;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides what of the last known answers reaches the disk, and restores it at the next start.
///
/// Threading: guarded by its own lock; methods block.
final class SavedAnswers {
  private static final Logger LOG = LoggerFactory.getLogger("agent.last_known");

  /// The file is ignored if the clock is further behind its time of writing, because the age of
  /// answers and the expiry of tokens would be unknown.
  private static final Duration CLOCK_TOLERANCE = Duration.ofMinutes(1);

  /// A view that does not change must not grow old in the file while servers confirm it.
  private static final Duration REFRESH = Duration.ofMinutes(10);

  private final LastKnownFile file;
  private final String datacenter;
  private final String nodeId;
  private final List<Bytes> keyPrefixes;
  private final TokenLifetimes tokens;
  private final LastAnswers answers;
  private final Views views;
  private final Clock clock;

  /// The time since the file that is being read was written; null before its header.
  private @Nullable Duration elapsed;

  private List<Bytes> savedTokens = List.of();
  private long savedViewChanges;
  private long savedNanos;
  private boolean outdated;

  SavedAnswers(
      LastKnownFile file,
      String datacenter,
      String nodeId,
      List<String> keyPrefixes,
      TokenLifetimes tokens,
      LastAnswers answers,
      Views views,
      Clock clock) {
    this.views = views;
    savedNanos = clock.nanos();
    this.file = file;
    this.datacenter = datacenter;
    this.nodeId = nodeId;
    this.keyPrefixes = keyPrefixes.stream().map(Bytes::utf8).toList();
    this.tokens = tokens;
    this.answers = answers;
    this.clock = clock;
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
    part.token().ifPresent(token -> tokens.restore(token, since));
    part.answer().filter(this::maySave).ifPresent(answer -> answers.restore(answer, since));
    if (!part.view().isEmpty()) {
      SavedView view = ViewCalls.SAVED_VIEW.decodeRequest(part.view());
      if (maySave(Views.subjectOf(view))) {
        views.restore(view, since);
      }
    }
    return true;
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
        .log("ignoring the saved last known answers");
  }

  private boolean maySave(SavedAnswer answer) {
    return !answer.aboutKeys() || isListed(answer.keyPrefix());
  }

  private boolean maySave(Subject<?> subject) {
    return subject instanceof ServiceSubject
        || (subject instanceof KeySubject keys && isListed(keys.key().encoded()));
  }

  private boolean isListed(Bytes key) {
    return keyPrefixes.stream().anyMatch(key::startsWith);
  }

  /// Writes the file if anything has changed.
  synchronized void save() throws IOException {
    List<SavedToken> valid = tokens.save();
    List<Bytes> hashes = valid.stream().map(SavedToken::hash).sorted().toList();
    long viewChanges = views.changes();
    long nowNanos = clock.nanos();
    outdated |=
        answers.takeChanged()
            || !hashes.equals(savedTokens)
            || viewChanges != savedViewChanges
            || (views.size() > 0 && nowNanos - savedNanos >= REFRESH.toNanos());
    if (outdated) {
      file.write(parts(valid).iterator());
      savedTokens = hashes;
      savedViewChanges = viewChanges;
      savedNanos = nowNanos;
      outdated = false;
    }
  }

  private Stream<SavedPart> parts(List<SavedToken> validTokens) {
    var header = new SavedHeader(datacenter, nodeId, clock.now());
    List<SavedPart> parts = new ArrayList<>();
    parts.add(new SavedPart(Optional.of(header), Optional.empty(), Optional.empty(), Bytes.EMPTY));
    for (SavedToken token : validTokens) {
      parts.add(new SavedPart(Optional.empty(), Optional.of(token), Optional.empty(), Bytes.EMPTY));
    }
    for (SavedAnswer answer : answers.save()) {
      if (maySave(answer)) {
        parts.add(
            new SavedPart(Optional.empty(), Optional.empty(), Optional.of(answer), Bytes.EMPTY));
      }
    }
    return Stream.concat(
        parts.stream(),
        views.save(this::maySave).stream()
            .map(ViewCalls.SAVED_VIEW::toBytes)
            .map(
                view -> new SavedPart(Optional.empty(), Optional.empty(), Optional.empty(), view)));
  }
}
