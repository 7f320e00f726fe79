package org.consulkv.client.recipes;

import static org.consulkv.client.KvOperation.checkIndex;
import static org.consulkv.client.KvOperation.delete;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.consulkv.client.EphemeralKeys;
import org.consulkv.client.Kv;
import org.consulkv.client.KvChanges;
import org.consulkv.client.KvEntry;

/// Runs each job at least once, on one worker at a time.
public record WorkQueue(Kv kv, String folder) {
  public void submit(String id, String payload) {
    kv.put(folder + "jobs/" + id, payload); // write 1
  }

  /// Runs jobs until the thread is interrupted, or something fails.
  public void work(Consumer<KvEntry> handler) throws InterruptedException {
    String jobs = folder + "jobs/";
    Set<String> known = new ConcurrentSkipListSet<>();
    try (var keys = kv.ephemeral(Duration.ofSeconds(10));
        var member = new Member(kv, keys, folder + "workers/");
        var _ = kv.stream(folder, changes -> follow(changes, known, member))) {
      while (true) {
        member.awaitChange();
        for (String job : known) {
          if (job.startsWith(jobs) && member.isResponsibleFor(job)) {
            String claim = folder + "claims/" + job.substring(jobs.length());
            // The stream lags, and a read is cheaper than a needless claim.
            if (!known.contains(claim) && kv.get(job).isPresent()) {
              run(job, claim, keys, handler);
            }
          }
        }
      }
    }
  }

  private static void follow(KvChanges changes, Set<String> known, Member member) {
    if (changes.reset()) {
      known.clear();
    }
    changes.written().forEach(entry -> known.add(entry.key()));
    changes.deleted().forEach(known::remove);
    member.wake();
  }

  private void run(String job, String claim, EphemeralKeys keys, Consumer<KvEntry> handler) {
    if (!keys.put(claim, "")) { // write 2
      return;
    }
    Optional<KvEntry> entry = kv.get(job); // another worker may have just finished it
    entry.ifPresent(handler);
    if (entry.isEmpty() || !finish(entry.get(), claim)) {
      keys.delete(claim);
    }
  }

  private boolean finish(KvEntry job, String claim) {
    var unchanged = checkIndex(job.key(), job.modifyIndex());
    return kv.transaction(unchanged, delete(job.key()), delete(claim)).succeeded(); // write 3
  }
}
