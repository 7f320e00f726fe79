package org.consulkv.faults.discovery;

import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The faults and the events of instances so far, for the message of a failure.
///
/// Threading: confined to its creator.
final class Journal {
  private final List<Event> events = new ArrayList<>();

  /// @param instance null for a fault
  private record Event(String time, @Nullable Instance instance, String text) {}

  void add(Instance instance, String text) {
    events.add(new Event(now(), instance, text));
  }

  void addFault(String text) {
    events.add(new Event(now(), null, text));
    System.out.println(now() + " " + text);
  }

  /// Returns the faults, and the events of these instances, one on each line.
  String of(List<Instance> instances) {
    return events.stream()
        .filter(event -> event.instance() == null || instances.contains(event.instance()))
        .map(event ->
            "  %s %s%s"
                .formatted(
                    event.time(),
                    event.instance() == null ? "" : "  " + event.instance() + ": ",
                    event.text()))
        .collect(Collectors.joining("\n"));
  }

  /// The time in UTC, to compare with the logs of agents.
  static String now() {
    return LocalTime.now(ZoneOffset.UTC).truncatedTo(ChronoUnit.MILLIS).toString();
  }
}
