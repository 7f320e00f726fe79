package org.consulkv.consensus;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Checks that the results of clients and the commands of all [RecordingStateMachine]s fit one
/// sequence. Commands must be unique. A call without a result is not reported here, so it may or
/// may not take effect. Each method throws an [AssertionError] for a violation.
///
/// Threading: thread-safe; guarded by this.
final class ClientHistory {
  private final List<String> sequence = new ArrayList<>();
  private final Set<String> applied = new HashSet<>();
  private final Set<String> refused = new HashSet<>();
  private final Map<Long, String> acknowledged = new HashMap<>();
  private long visible;
  private int reads;

  /// Number of commands that a call must see if it begins now.
  synchronized long visible() {
    return visible;
  }

  /// @param position of the command in the sequence, from 1
  /// @param visibleBefore [#visible] before the call
  synchronized void acknowledged(String command, long position, long visibleBefore) {
    check(position > visibleBefore, command + " precedes a command that was visible before it");
    String other = acknowledged.put(position, command);
    check(other == null, command + " has the position of " + other);
    if (position <= sequence.size()) {
      checkKept(position);
    }
    visible = Math.max(visible, position);
  }

  /// Records a command whose error says that it was not appended.
  synchronized void refused(String command) {
    refused.add(command);
    check(!applied.contains(command), command + " was refused but applied");
  }

  /// Records the commands that a server had applied after a read barrier.
  synchronized void read(String server, List<String> commands, long visibleBefore) {
    check(
        commands.size() >= visibleBefore,
        "stale read: " + server + " has " + commands.size() + " of " + visibleBefore + " commands");
    applied(server, commands);
    visible = Math.max(visible, commands.size());
    reads++;
  }

  /// Records the commands that a server has applied at any time.
  synchronized void applied(String server, List<String> commands) {
    for (int i = 0; i < commands.size(); i++) {
      String command = commands.get(i);
      if (i == sequence.size()) {
        sequence.add(command);
        check(applied.add(command), command + " was applied twice");
        check(!refused.contains(command), command + " was refused but applied");
        checkKept(i + 1);
      } else if (!sequence.get(i).equals(command)) {
        throw new AssertionError(
            server + " applied " + command + " where another server applied " + sequence.get(i));
      }
    }
  }

  @Override
  public synchronized String toString() {
    return "writes=" + acknowledged.size() + " reads=" + reads;
  }

  private void checkKept(long position) {
    String command = acknowledged.get(position);
    check(
        command == null || command.equals(sequence.get((int) position - 1)),
        command + " was acknowledged but is lost");
  }

  private static void check(boolean holds, String violation) {
    if (!holds) {
      throw new AssertionError(violation);
    }
  }
}
