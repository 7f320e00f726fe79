package org.consulkv.gossip.serf;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consulkv.base.collection.HashTables;
import org.consulkv.gossip.swim.Address;

/// The state that a member restores after a restart: the members through which it can rejoin the
/// pool, and its clocks. It is stored as lines of text in the format of Serf's snapshot file.
///
/// @param alive the addresses of the members that were alive, this one included, by name
/// @param left whether the member had left the pool before it stopped
public record SnapshotRecord(
    Map<String, Address> alive, long time, long eventTime, long queryTime, boolean left) {
  /// The line which says that this member left the pool.
  static final String LEAVE = "leave";

  public static final SnapshotRecord EMPTY = new SnapshotRecord(Map.of(), 0, 0, 0, false);

  public SnapshotRecord {
    alive = HashTables.copyOf(alive);
  }

  /// Reads lines in the order in which they were written. Skips unknown lines, and an incomplete
  /// last one.
  public static SnapshotRecord of(Iterable<String> lines) {
    Map<String, Address> alive = new LinkedHashMap<>();
    long time = 0;
    long eventTime = 0;
    long queryTime = 0;
    boolean left = false;
    for (String line : lines) {
      int colon = line.indexOf(": ");
      String key = colon < 0 ? line : line.substring(0, colon);
      String rest = colon < 0 ? "" : line.substring(colon + 2);
      switch (key) {
        case "alive" -> {
          left = false;
          addMember(alive, rest);
        }
        case "not-alive" -> alive.remove(rest);
        case "clock" -> time = Math.max(time, number(rest));
        case "event-clock" -> eventTime = Math.max(eventTime, number(rest));
        case "query-clock" -> queryTime = Math.max(queryTime, number(rest));
        case LEAVE -> left = true;
        default -> {}
      }
    }
    return new SnapshotRecord(alive, time, eventTime, queryTime, left);
  }

  /// The shortest sequence of lines with the same content.
  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    alive.forEach((name, address) -> lines.add("alive: " + name + " " + address));
    lines.add("clock: " + time);
    lines.add("event-clock: " + eventTime);
    lines.add("query-clock: " + queryTime);
    if (left) {
      lines.add(LEAVE);
    }
    return lines;
  }

  private static void addMember(Map<String, Address> alive, String rest) {
    int space = rest.lastIndexOf(' ');
    int colon = rest.lastIndexOf(':');
    if (space < 1 || colon < space) {
      return;
    }
    String host = rest.substring(space + 1, colon).replace("[", "").replace("]", "");
    try {
      int port = Integer.parseInt(rest.substring(colon + 1));
      alive.put(rest.substring(0, space), Address.of(host, port));
    } catch (IllegalArgumentException _) {
      // An incomplete line.
    }
  }

  private static long number(String text) {
    try {
      return Long.parseLong(text.trim());
    } catch (NumberFormatException _) {
      return 0;
    }
  }
}
