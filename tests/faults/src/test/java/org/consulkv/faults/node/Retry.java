package org.consulkv.faults.node;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.consulkv.testkit.machine.Await;

/// Repeats requests that may fail during an election or a restart.
public final class Retry {
  private static final Duration DELAY = Duration.ofMillis(200);

  private Retry() {}

  /// Creates an ACL policy. An attempt with an unknown outcome may have created it already.
  public static void createPolicy(Supplier<Node> agent, String name, String rules) {
    String escaped = rules.replace("\"", "\\\"").replace("\n", "\\n");
    String policy = "{\"Name\":\"%s\",\"Rules\":\"%s\"}".formatted(name, escaped);
    succeed(
        "create the policy " + name,
        () -> {
          Answer answer = agent.get().client().put("/v1/acl/policy", policy);
          return answer instanceof Answer.Reply reply && reply.body().contains("already exists")
              ? new Answer.Reply(200, 0, "created by an earlier attempt")
              : answer;
        });
  }

  /// Repeats a request until it gets status 200, and returns the body.
  public static String succeed(String purpose, Supplier<Answer> request) {
    var last = new AtomicReference<Answer>(new Answer.NotSent("no attempt"));
    Await.until(
        TimeLimits.HANG,
        () -> {
          last.set(request.get());
          if (last.get() instanceof Answer.Reply reply && reply.status() == 200) {
            return true;
          }
          LockSupport.parkNanos(DELAY.toNanos());
          return false;
        },
        () -> purpose + ": " + last.get());
    return last.get().reply().body();
  }
}
