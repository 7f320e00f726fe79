package org.consulkv.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// Derives a [ConfigStatus] from the states of keys that a program loads or refuses. A registration
/// that gets it in [Registration.Options#withConfigStatus] publishes each change at once.
///
/// [ConfigBinding] and the Spring starter use it. You need it only if you load keys in another way.
/// No method blocks or contacts an agent.
///
/// Threading: thread-safe; guarded by its own lock.
public final class ConfigTracker implements Supplier<ConfigStatus> {
  private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
  private List<KvEntry> loaded = List.of();
  private ConfigStatus status;

  /// Starts without keys.
  ///
  /// @param prefixes as in [ConfigStatus]
  /// @throws IllegalArgumentException if there are none
  public ConfigTracker(List<String> prefixes) {
    status = new ConfigStatus(prefixes, version(loaded), 0, null);
  }

  /// Returns what the program runs, and what it has refused since its settings last changed.
  @Override
  public synchronized ConfigStatus get() {
    return status;
  }

  /// Records that the program runs these entries.
  ///
  /// @param index as in [KvSnapshot]; 0 if it is unknown
  /// @param hasNewSettings false keeps a refusal, so that `consul doctor` shows it after an undo
  public synchronized void loaded(List<KvEntry> entries, long index, boolean hasNewSettings) {
    loaded = List.copyOf(entries);
    ConfigStatus.Refusal refusal = hasNewSettings ? null : status.refusal();
    publish(new ConfigStatus(status.prefixes(), version(entries), index, refusal));
  }

  /// Records that the program keeps its settings instead of loading these entries.
  ///
  /// @param key the one at fault; if empty, it is inferred from the changes where that is possible
  /// @param reason is published, so it must contain no value
  public synchronized void refused(List<KvEntry> entries, long index, String key, String reason) {
    var refusal =
        new ConfigStatus.Refusal(
            version(entries), index, reason, key.isEmpty() ? suspect(entries) : key);
    publish(new ConfigStatus(status.prefixes(), status.version(), status.index(), refusal));
  }

  /// Calls the listener after each change of the status. It must not block.
  Subscription subscribe(Runnable listener) {
    listeners.add(listener);
    return () -> listeners.remove(listener);
  }

  private void publish(ConfigStatus next) {
    if (!next.equals(status)) {
      status = next;
      listeners.forEach(Runnable::run);
    }
  }

  /// Returns the only key that differs from the loaded ones, or else that of a refusal which has
  /// not been withdrawn; empty if there is neither.
  private String suspect(List<KvEntry> entries) {
    Set<String> changed = new TreeSet<>();
    differences(entries, loaded).forEach(changed::add);
    differences(loaded, entries).forEach(changed::add);
    ConfigStatus.Refusal last = status.refusal();
    if (last != null && last.index() > status.index() && changed.contains(last.key())) {
      return last.key();
    }
    return changed.size() == 1 ? changed.iterator().next() : "";
  }

  private static Stream<String> differences(List<KvEntry> entries, List<KvEntry> others) {
    Set<String> known = others.stream().map(ConfigTracker::revision).collect(Collectors.toSet());
    return entries.stream().filter(it -> !known.contains(revision(it))).map(KvEntry::key);
  }

  private static String revision(KvEntry entry) {
    return entry.key() + '@' + entry.modifyIndex() + ' ';
  }

  /// Returns a name for the entries that all instances agree on. It does not depend on the values,
  /// because a checksum would reveal a short secret.
  private static String version(List<KvEntry> entries) {
    var checksum = new CRC32C();
    entries.forEach(it -> checksum.update(revision(it).getBytes(UTF_8)));
    return HexFormat.of().toHexDigits((int) checksum.getValue());
  }
}
