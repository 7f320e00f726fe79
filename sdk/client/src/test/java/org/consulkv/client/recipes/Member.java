package org.consulkv.client.recipes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Comparator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import org.consulkv.client.EphemeralKeys;
import org.consulkv.client.Kv;
import org.consulkv.client.KvEntry;
import org.consulkv.client.Watch;

/// One of the living workers that are listed in a folder.
///
/// Threading: one thread uses it, and any may call `wake`.
public final class Member implements AutoCloseable {
  private final Semaphore changes = new Semaphore(0);
  private final EphemeralKeys keys;
  private final String name;
  private final Watch watch;
  private volatile List<String> members = List.of();

  public Member(Kv kv, EphemeralKeys keys, String folder) {
    this.keys = keys;
    name = folder + UUID.randomUUID();
    keys.put(name, "");
    var _ = keys.ended().thenRun(this::wake);
    watch = kv.watchPrefix(folder, this::update);
  }

  private void update(List<KvEntry> entries) {
    members = entries.stream().map(KvEntry::key).toList();
    wake();
  }

  /// An item belongs to the member with the highest hash of both names.
  public boolean isResponsibleFor(String item) {
    return members.stream()
        .max(Comparator.comparing(it -> UUID.nameUUIDFromBytes((it + item).getBytes(UTF_8))))
        .filter(name::equals)
        .isPresent();
  }

  public void wake() {
    changes.release();
  }

  /// Waits until the members have changed, or `wake` was called.
  public void awaitChange() throws InterruptedException {
    changes.acquire();
    changes.drainPermits();
    if (!keys.isAlive()) {
      throw new IllegalStateException("lost the membership " + name);
    }
  }

  @Override
  public void close() {
    watch.close();
  }
}
