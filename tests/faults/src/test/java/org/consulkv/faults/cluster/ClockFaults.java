package org.consulkv.faults.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.faults.node.Answer;
import org.consulkv.faults.node.Node;
import org.consulkv.faults.node.TimeLimits;
import org.consulkv.testkit.machine.Await;

/// Makes the clock of a server wrong, and waits until the server itself reports the wrong time.
/// Each method returns the action that corrects the clock.
final class ClockFaults {
  private static final long VISIBLE_MILLIS = 250;
  private static final Pattern TIME = Pattern.compile("\"CollectionTime\": ?(\\d+)");

  private ClockFaults() {}

  static Runnable jump(Node node, Duration offset) {
    node.clock().setOffset(offset);
    awaitOffset(node, millis -> Math.abs(millis - offset.toMillis()) < TimeLimits.HANG.toMillis());
    return () -> correct(node);
  }

  static Runnable rate(Node node, int percent) {
    node.clock().setRate(percent);
    awaitOffset(node, millis -> millis * Integer.signum(percent - 100) > VISIBLE_MILLIS);
    return () -> {
      node.clock().setRate(100);
      correct(node);
    };
  }

  private static void correct(Node node) {
    node.clock().setOffset(Duration.ZERO);
    awaitOffset(node, millis -> Math.abs(millis) < VISIBLE_MILLIS);
  }

  /// Tests the part of the offset that the duration of the request cannot explain.
  private static void awaitOffset(Node node, LongPredicate expectedMillis) {
    Await.until(
        TimeLimits.HANG,
        () -> {
          long before = System.currentTimeMillis();
          Answer answer = node.client().get("/v1/agent/host");
          Matcher time = TIME.matcher(answer instanceof Answer.Reply reply ? reply.body() : "");
          if (!time.find()) {
            return false;
          }
          long reported = TimeUnit.NANOSECONDS.toMillis(Long.parseLong(time.group(1)));
          return expectedMillis.test(
              reported - Math.clamp(reported, before, System.currentTimeMillis()));
        },
        () -> node.settings().name() + " reports the time of its changed clock");
  }
}
