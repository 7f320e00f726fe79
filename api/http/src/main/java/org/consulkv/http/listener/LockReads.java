package org.consulkv.http.listener;

import java.util.regex.Pattern;

/// Gives status 500 instead of 429 or 503 to a consistent read of keys, by which Consul's locks and
/// semaphores watch what they hold. Consul's Go client, and so Vault, repeats that read only after
/// status 500 or a closed connection, and gives up the lock after any other error.
///
/// The kind of the error and `Retry-After` stay, so our clients still recognize a refusal. Only the
/// response to the client changes: between agents, the status says whether a server is overloaded.
final class LockReads {
  private static final Pattern TARGET = Pattern.compile("/v1/kv/[^?]*\\?(.*&)?consistent([=&]|$)");

  private LockReads() {}

  /// Call it last, because sending can still turn a response into a refusal.
  static void makeRetryable(String method, String target, Response reply) {
    if ((reply.status() == 429 || reply.status() == 503)
        && method.equals("GET")
        && TARGET.matcher(target).lookingAt()) {
      reply.replaceStatus(500);
    }
  }
}
