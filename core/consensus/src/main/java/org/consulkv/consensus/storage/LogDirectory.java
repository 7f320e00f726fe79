package org.consulkv.consensus.storage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.LogProtoUtils;
import org.consulkv.base.file.DurableFiles;
import org.consulkv.base.file.FileTrees;
import org.consulkv.consensus.config.RatisLogConfig;
import org.consulkv.consensus.peer.RatisPeers;
import org.consulkv.ports.LogStatus.Peer;
import org.consulkv.ports.SystemClock;
import org.jspecify.annotations.Nullable;

/// The files of one server: log segments, snapshots, and the records of their damage. Decides
/// before each start of Ratis whether they can be used (ADR 0611).
///
/// A damaged last entry may be a write that a crash interrupted, or an acknowledged entry that was
/// corrupted later. The two look the same. Refusing to start would keep a cluster down after a
/// power failure, and truncating silently could lose a committed write. [#check] has three
/// outcomes:
///
/// - Intact: Ratis can start. Its vote and members are restored from [RaftMetadataBackup] if
///   needed.
/// - End lost: the log ends in what may be a torn write, or before the commit index in
///   [LogProgress]. A server of a cluster stores its current term in the file `doubt`, and
///   `Eligibility` restricts it until it has an entry of a later term. The torn write is truncated,
///   and Ratis can start. A sole voter only truncates, since no other server has a copy.
/// - Damaged: entries are unreadable or missing before intact ones, the vote or the members are
///   lost, or the state differs from that of the majority. The check fails with
///   [DamagedLogException], and in a cluster `PeerRepair` replaces all files.
///
/// A replacement has three steps. [#newReplacement] names a directory, which the caller fills and
/// syncs. [#replace] moves the group directory into the [Quarantine]. The next check renames the
/// replacement to the group directory.
///
/// These invariants make a crash at any point harmless:
///
/// - The file `doubt` is durable before the log is truncated. Otherwise a crash between the two
///   would leave a shorter log that looks intact. If that file is itself damaged, it is rewritten
///   with the current term, which is at least the term that it held.
/// - The group directory exists for as long as a replacement is incomplete, and is removed by one
///   atomic rename. So a check deletes a replacement that it finds next to a group directory, and
///   installs one that it finds alone. Old and new files are never mixed.
/// - Once a check has seen a divergence, the file `diverged` fails all later checks, also after a
///   restart. It leaves only with the old files.
///
/// Threading: files may be changed only while Ratis is stopped, except through [#snapshots] and
/// [#quarantine]. Thread-safe otherwise.
public final class LogDirectory {
  private static final TermIndex NONE = TermIndex.valueOf(0, -1);

  /// Stores the highest term in which this server may have lost acknowledged entries.
  private static final String LOSS_TERM_FILE = "doubt";

  /// Exists while the state differs from that of the majority.
  private static final String DIVERGED_FILE = "diverged";

  /// Has the index of the last complete erasure. It is outside of the group's directory, so that it
  /// survives a repair.
  private static final String ERASED_FILE = "erased";

  private static final String TERM = "term";
  private static final String INDEX = "index";

  private final RatisLogConfig config;
  private final Path group;
  private final Quarantine quarantine;
  private final Path current;
  private final LogFiles segments;
  private final SnapshotFiles snapshots;
  private final RaftMetadataBackup metadata;
  private volatile @Nullable String divergence;

  /// The result of a check.
  ///
  /// @param last the last entry in the log or a snapshot
  /// @param lossTerm see `LogCompleteness.lossTerm`
  public record Checked(LogFiles.Range log, long last, long lossTerm, LogProgress progress) {}

  public LogDirectory(RatisLogConfig config) {
    this.config = config;
    this.group = GroupLayout.groupDirectory(config.directory());
    this.quarantine = new Quarantine(config.directory(), new SystemClock());
    this.current = group.resolve("current");
    this.segments = new LogFiles(current);
    this.snapshots = new SnapshotFiles(GroupLayout.snapshotDirectory(group));
    this.metadata = new RaftMetadataBackup(current);
  }

  public SnapshotFiles snapshots() {
    return snapshots;
  }

  public LogFiles segments() {
    return segments;
  }

  public Quarantine quarantine() {
    return quarantine;
  }

  public RaftMetadataBackup metadata() {
    return metadata;
  }

  /// The index of the last [complete erasure][#completeErasure]; 0 if none is known.
  public long erasedIndex() {
    return CheckedProperties.read(config.directory().resolve(ERASED_FILE))
        .map(values -> values.get(INDEX))
        .map(Long::valueOf)
        .orElse(0L);
  }

  /// Deletes the files of repairs and aborted transfers, and records the erasure. The segments and
  /// the snapshots from before its entry must be deleted already.
  public void completeErasure(long index, long entry) throws IOException {
    quarantine.empty();
    new SnapshotReceiver(snapshots).discardUpTo(entry);
    // A power failure must not bring back a file and keep the record.
    DurableFiles.syncDirectory(current);
    DurableFiles.syncDirectory(snapshots.directory());
    DurableFiles.write(
        config.directory().resolve(ERASED_FILE),
        CheckedProperties.encode(Map.of(INDEX, Long.toString(index))));
  }

  /// Verifies the log, restores the vote and the members, and truncates a damaged end. A server of
  /// a cluster first records that the truncated entries may have been acknowledged.
  ///
  /// @throws DamagedLogException if there is other damage
  public Checked check() throws IOException {
    completeReplacement();
    requireNotDiverged();
    List<SnapshotFiles.Snapshot> onDisk = snapshots.newestFirst();
    if (!onDisk.isEmpty() && !Files.isDirectory(current)) {
      throw DamagedLogException.missingLog(onDisk.getFirst().file());
    }
    new SnapshotReceiver(snapshots).discardUnfinished(onDisk.isEmpty() && segments.isEmpty());
    TermIndex newest = onDisk.isEmpty() ? NONE : onDisk.getFirst().at();
    boolean shared = hasOtherVoters();
    if (shared) {
      metadata.requireIntactCopies();
    }
    LogProgress progress = progress();
    // Without a record of its progress, every entry may have been synced.
    LogFiles.Range log =
        segments.check(
            newest.getIndex(),
            shared && progress.committed() >= 0 ? progress.committed() : Long.MAX_VALUE);
    metadata.restore(log.first(), log.last(), Math.max(log.term(), newest.getTerm()));
    if (onDisk.isEmpty() && !RatisPeers.storedVoters(current).isEmpty()) {
      segments.requireAny();
    }
    long last = Math.max(log.last(), newest.getIndex());
    long lossTerm =
        shared ? updateLossTerm(log.torn().isPresent() || last < progress.committed(), last) : 0;
    if (log.torn().isPresent()) {
      LogFiles.cut(log.torn().get());
    }
    return new Checked(
        log,
        last,
        lossTerm,
        new LogProgress(
            Math.min(last, progress.committed()), progress.ledTerm(), progress.caughtUp()));
  }

  /// Returns the highest term in which this server may have lost acknowledged entries, or 0. First
  /// stores the current term as that value if the end of the log is lost or the stored value is
  /// unreadable.
  ///
  /// @param lostEnd whether entries after `last` may have been lost
  private long updateLossTerm(boolean lostEnd, long last) throws IOException {
    long membersIndex = metadata.members().map(LogEntryProto::getIndex).orElse(-1L);
    if (lostEnd && membersIndex > last + 1) {
      // While it caught up, this server would count the votes of earlier members.
      throw DamagedLogException.missing(current, last + 1, membersIndex);
    }
    Path file = group.resolve(LOSS_TERM_FILE);
    Optional<Long> stored =
        CheckedProperties.read(file).map(values -> values.get(TERM)).map(Long::valueOf);
    if (!lostEnd && (stored.isPresent() || Files.notExists(file))) {
      return stored.orElse(0L);
    }
    long term =
        metadata
            .term()
            .orElseThrow(
                () -> DamagedLogException.vote(current.resolve(RaftMetadataBackup.VOTE_FILE)));
    DurableFiles.write(file, CheckedProperties.encode(Map.of(TERM, Long.toString(term))));
    return term;
  }

  /// Records that the state differs from that of the majority, so that all checks fail until the
  /// files are replaced. Does not use the disk: the next check writes the record.
  public void diverged(String detail) {
    divergence = detail;
  }

  public boolean isDiverged() {
    return divergence != null;
  }

  public LogProgress progress() {
    return LogProgress.read(group);
  }

  private void requireNotDiverged() throws IOException {
    Path file = group.resolve(DIVERGED_FILE);
    String detail = divergence;
    if (detail != null && Files.notExists(file)) {
      DurableFiles.write(file, detail + "\n");
    }
    if (detail != null) {
      throw DamagedLogException.diverged(detail);
    }
    requireNoRecordOfDivergence(group);
  }

  private static void requireNoRecordOfDivergence(Path group) throws DamagedLogException {
    Path file = group.resolve(DIVERGED_FILE);
    if (Files.exists(file)) {
      throw DamagedLogException.diverged(
          "The state differs from that of the majority, as recorded in " + file);
    }
  }

  /// Verifies that the snapshots and the log of a group yield a state. The end of the log may be
  /// damaged. Does not change any file.
  ///
  /// @throws DamagedLogException if they do not
  static void requireState(Path group) throws IOException {
    requireNoRecordOfDivergence(group);
    List<SnapshotFiles.Snapshot> all =
        new SnapshotFiles(GroupLayout.snapshotDirectory(group)).newestFirst();
    long committed = LogProgress.read(group).committed();
    LogFiles.Range log =
        new LogFiles(group.resolve("current"))
            .inspect(indexAt(all, 0), committed >= 0 ? committed : Long.MAX_VALUE);
    for (int i = 0; i < all.size(); i++) {
      try {
        all.get(i).verify(Files::newInputStream);
        return;
      } catch (IOException damaged) {
        if (log.first() > indexAt(all, i + 1) + 1) {
          throw DamagedLogException.snapshot(
              all.get(i).file(), String.valueOf(damaged.getMessage()));
        }
      }
    }
  }

  private static long indexAt(List<SnapshotFiles.Snapshot> all, int position) {
    return (position < all.size() ? all.get(position).at() : NONE).getIndex();
  }

  /// Deletes the records that entries may be missing. An operator who recovers the cluster from
  /// this log accepts their loss.
  void deleteLossRecords() throws IOException {
    DurableFiles.delete(group.resolve(LOSS_TERM_FILE));
    LogProgress.delete(group);
  }

  /// The directory in which a repair assembles the new files.
  static Path replacement(Path logDirectory) {
    return logDirectory.resolve("replacement");
  }

  /// Whether the old files are gone, and the next check will put the replacement in their place.
  public boolean isReplaced() {
    return Files.exists(replacement(config.directory())) && Files.notExists(group);
  }

  /// Returns the path of the [#replacement], after deleting the files of earlier attempts and
  /// repairs. Creates the group directory if it is missing, so that no check installs an incomplete
  /// replacement.
  public Path newReplacement() throws IOException {
    completeReplacement();
    quarantine.empty();
    DurableFiles.createDirectories(group);
    return replacement(config.directory());
  }

  /// Moves all files into the quarantine, and returns their folder there. The replacement must be
  /// complete and synced, because the next check installs it.
  public Path replace() throws IOException {
    Path aside = quarantine.newFolder();
    divergence = null; // the old files have its record
    DurableFiles.moveDirectory(group, aside.resolve("log"));
    return aside;
  }

  private void completeReplacement() throws IOException {
    Path replacement = replacement(config.directory());
    if (isReplaced()) {
      DurableFiles.moveDirectory(replacement, group);
    } else if (Files.exists(group)) {
      FileTrees.delete(replacement);
    }
  }

  /// The stored members; empty if there are none, or they are unreadable.
  public List<Peer> peers() {
    return metadata
        .members()
        .map(LogProtoUtils::toRaftConfiguration)
        .map(RatisPeers::peers)
        .orElse(List.of());
  }

  /// Whether other servers have a copy of the log. Works with damaged files.
  public boolean hasOtherVoters() {
    List<Peer> stored = peers();
    return stored.isEmpty()
        ? !config.startsAsSoleVoter()
        : stored.stream().anyMatch(peer -> peer.voter() && !peer.id().equals(config.id()));
  }

  /// Deletes a log that ends before the newest snapshot, and otherwise syncs its end. Call it after
  /// damaged snapshots were set aside, so that the newest one is intact.
  public void prepareForAppending() throws IOException {
    segments.prepareForAppending(
        snapshots.newest().map(SnapshotFiles.Snapshot::at).orElse(NONE).getIndex());
  }

  /// Whether this server is the only voter: by the stored configuration or, in a new directory, by
  /// the initial one.
  public boolean isSoleVoter() throws IOException {
    List<String> stored = RatisPeers.storedVoters(current);
    return stored.isEmpty() ? config.startsAsSoleVoter() : stored.equals(List.of(config.id()));
  }
}
