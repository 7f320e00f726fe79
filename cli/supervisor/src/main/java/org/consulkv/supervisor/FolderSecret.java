package org.consulkv.supervisor;

import java.time.Duration;
import org.consulkv.folder.FolderWatch;
import org.consulkv.process.Output;
import org.consulkv.protocol.api.KvCalls;
import org.consulkv.protocol.http.ClientError;
import org.consulkv.protocol.http.FailureKind;
import org.consulkv.protocol.http.Response;
import org.consulkv.protocol.http.Transport;
import org.consulkv.protocol.retry.Retries;
import org.consulkv.rollout.Revision;
import org.consulkv.rollout.VersionNames;

/// Gets the secret of the [VersionNames] from the servers. It asks again with each change of the
/// keys, because an upgrade creates the secret, and a restore may replace it.
///
/// Threading: thread-safe.
final class FolderSecret {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Transport client;
  private final String prefix;
  private final Output output;

  /// Has a random secret until a server answers, so that a start during an outage reveals nothing.
  private volatile VersionNames names;

  private volatile boolean hasAnswer;

  FolderSecret(Transport client, String prefix, Output output) {
    this.output = output;
    this.client = client.withTimeout(TIMEOUT);
    this.prefix = prefix;
    names = new VersionNames(client.clock().newId());
  }

  VersionNames names() {
    return names;
  }

  /// Asks for the secret, and returns the keys with the digest that their retry names.
  ///
  /// A blocked route must not keep a program from its keys. The last answer then stays, and without
  /// one, digests are published.
  ///
  /// @throws ClientError if the request fails otherwise
  FolderWatch.Keys applyTo(FolderWatch.Keys keys) {
    try (Response response = KvCalls.orMissing(KvCalls.secret(client, prefix).send())) {
      // Consul lacks the route.
      names =
          response.status() == 200
              ? new VersionNames(response.text().strip().replace("\"", ""))
              : VersionNames.PLAIN;
      hasAnswer = true;
    } catch (ClientError e) {
      if (!isBlocked(e)) {
        throw e;
      } else if (!hasAnswer) {
        hasAnswer = true;
        names = VersionNames.PLAIN;
        output.error(
            "Warning: readers of the service can test guessed values against the published version."
                + " Allow PUT /v1/kv-secret/ in the agent or proxy: "
                + e.text());
      }
    }
    return keys.withRetry(new Revision(names.digest(keys.retry().version()), keys.retry().index()));
  }

  /// An error without a declared kind comes from a proxy, because Consul answers 404.
  private static boolean isBlocked(ClientError error) {
    return error.declaredKind().isEmpty()
        ? error.status() == 401 || error.status() == 403 || error.status() == 405
        : error.kind() == FailureKind.BLOCKED;
  }

  /// Returns the next keys of the watch, as [#applyTo] does. It waits out all errors, and then
  /// returns the keys of that time.
  FolderWatch.Keys next(FolderWatch watch) throws InterruptedException {
    String said = "";
    while (true) {
      FolderWatch.Keys keys = watch.next();
      try {
        return applyTo(keys);
      } catch (ClientError e) {
        if (!e.text().equals(said)) {
          said = e.text();
          output.error("Cannot get the secret of the folder, will retry: " + said);
        }
        watch.repeat();
        client.clock().pause(Retries.pauseAfter(client.clock(), RETRY, e));
      }
    }
  }
}
