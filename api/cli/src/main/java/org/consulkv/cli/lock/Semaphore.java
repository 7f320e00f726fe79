package org.consulkv.cli.lock;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.Set;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.json.JsonError;
import org.consulkv.protocol.json.JsonObject;
import org.consulkv.protocol.json.JsonReader;
import org.consulkv.protocol.json.JsonWriter;
import org.consulkv.protocol.retry.RetryDelay;

/// A lock with several holders. The protocol is the same as in Consul's other clients: each
/// contender holds a key of its own under the prefix, and the key `.lock` lists the contenders that
/// hold the semaphore. A holder that loses its own key is removed from the list by the next
/// contender, after the lock delay of that key.
///
/// @see "Consul's guide to distributed semaphores"
final class Semaphore implements LockContender {
  /// Marks keys that belong to semaphores: 0xe0f69a2baa414de0.
  private static final String FLAGS = Long.toUnsignedString(0xe0f69a2baa414de0L);

  /// The time between attempts during a lock delay, whose end wakes no blocking query.
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final LockRequests kv;
  private final String prefix;
  private final String lockKey;
  private final String contenderKey;
  private final long limit;
  private final String session;
  private final RetryDelay pause;
  private long index; // used by one thread at a time
  private boolean contending;

  /// @param prefix without a trailing slash
  Semaphore(LockRequests kv, String prefix, long limit, String session, RetryDelay pause) {
    this.kv = kv;
    this.prefix = prefix + "/";
    this.limit = limit;
    this.session = session;
    this.pause = pause;
    lockKey = prefix + "/.lock";
    contenderKey = prefix + "/" + session;
  }

  /// The list of holders.
  ///
  /// @param lost those of them that have lost their own key, but may not have stopped yet
  private record Holders(Set<String> holders, Set<String> lost, long limit, long modifyIndex) {}

  @Override
  public boolean tryAcquire(LockDeadline deadline) throws InterruptedException {
    if (!contending) {
      if (!kv.acquire(contenderKey, session, FLAGS, "")) {
        throw new ClientError("failed to make contender entry");
      }
      contending = true;
    }
    while (!deadline.isOver()) {
      Holders current = read(deadline.longestWait());
      if (current.limit() != limit) {
        throw new ClientError(
            "semaphore limit conflict (lock: " + current.limit() + ", local: " + limit + ")");
      }
      if (current.holders().contains(session)) {
        return true;
      }
      boolean delayed = false;
      for (String former : current.lost()) {
        if (hasDelayEnded(former)) {
          current.holders().remove(former);
        } else {
          delayed = true;
        }
      }
      if (current.holders().size() < limit) {
        current.holders().add(session);
        if (write(current)) {
          return true;
        }
        index = 0;
      } else if (delayed) {
        pause.pause(deadline.wait(RETRY));
        index = 0;
      }
    }
    return false;
  }

  /// The servers refuse to lock the key of a former holder during its lock delay.
  private boolean hasDelayEnded(String former) {
    boolean locked = kv.acquire(prefix + former, session, FLAGS, "");
    if (locked) {
      kv.delete(prefix + former);
    }
    return locked;
  }

  private Holders read(Duration wait) {
    LockRequests.ReadResult found = kv.list(prefix, index, wait);
    index = found.index();
    return parseHolders(found);
  }

  private Holders readNow() {
    return parseHolders(kv.list(prefix, 0, Duration.ZERO));
  }

  private Holders parseHolders(LockRequests.ReadResult found) {
    LockRequests.Pair lock = found.of(lockKey);
    Set<String> holders = new LinkedHashSet<>();
    long agreed = limit;
    if (lock.modifyIndex() != 0) {
      if (!lock.flags().equals(FLAGS)) {
        throw new ClientError("Existing key does not match semaphore use");
      }
      JsonObject content = parse(lock.value());
      agreed = content.number("Limit");
      holders.addAll(holders(content));
    }
    Set<String> lost = new LinkedHashSet<>(holders);
    lost.removeIf(holder -> found.of(prefix + holder).session().equals(holder));
    return new Holders(holders, lost, agreed, lock.modifyIndex());
  }

  private static JsonObject parse(String base64) {
    try {
      byte[] text = Base64.getDecoder().decode(base64.getBytes(StandardCharsets.US_ASCII));
      if (JsonReader.read(text) instanceof JsonObject content) {
        return content;
      }
    } catch (JsonError | IllegalArgumentException e) {
      // The error below says all that is useful.
    }
    throw new ClientError("the semaphore's list of holders is invalid");
  }

  /// Clients write a map from session ids to `true`; Consul's guide shows a list.
  private static Set<String> holders(JsonObject content) {
    Set<String> holders = new LinkedHashSet<>(content.object("Holders").names());
    for (Object holder : content.list("Holders")) {
      holders.add(JsonObject.textOf(holder));
    }
    return holders;
  }

  private boolean write(Holders current) {
    JsonObject holders = new JsonObject();
    current.holders().forEach(holder -> holders.put(holder, true));
    JsonObject content = new JsonObject().put("Limit", limit).put("Holders", holders);
    return kv.compareAndSet(lockKey, FLAGS, JsonWriter.compact(content), current.modifyIndex());
  }

  @Override
  public boolean isStillHeld(Duration wait) {
    return includesThis(read(wait));
  }

  private boolean includesThis(Holders current) {
    return current.holders().contains(session) && !current.lost().contains(session);
  }

  @Override
  public boolean holdsKey() {
    return includesThis(parseHolders(kv.readHeld(contenderKey, session, lockKey)));
  }

  @Override
  public void release() {
    boolean gone = false;
    while (!gone) {
      Holders current = readNow();
      gone = !current.holders().remove(session) || write(current);
    }
    kv.delete(contenderKey);
  }

  @Override
  public boolean cleanUp() {
    Holders current = readNow();
    if (current.modifyIndex() == 0) {
      return true;
    }
    return current.holders().isEmpty() && kv.compareAndDelete(lockKey, current.modifyIndex());
  }
}
