package org.consulkv.consensus;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.LaterVersionException;
import org.consulkv.ports.StateMachine;

/// Records every command. The outcome of a command is its position, counted from 1.
public final class RecordingStateMachine implements StateMachine<Long> {
  /// A command that makes a snapshot unreadable, like a later version of the state.
  public static final String OF_A_LATER_RELEASE = "later-release";

  /// A command that replaces each [#SECRET] by an empty text.
  public static final String PURGE = "purge";

  public static final String SECRET = "former-secret";

  private final List<String> commands = new ArrayList<>();
  private final List<Integer> entrySizes = new CopyOnWriteArrayList<>();
  private volatile Runnable beforeApply = () -> {};

  private volatile long stagedBytes;
  private volatile long erasureIndex;

  public void stagedBytes(long bytes) {
    stagedBytes = bytes;
  }

  @Override
  public long stagedBytes() {
    return stagedBytes;
  }

  @Override
  public long erasureIndex() {
    return erasureIndex;
  }

  /// Runs on the apply thread before each entry.
  public void beforeApply(Runnable action) {
    beforeApply = action;
  }

  @Override
  public List<Long> apply(List<Bytes> entry) {
    beforeApply.run();
    var outcomes = new ArrayList<Long>();
    synchronized (commands) {
      for (Bytes command : entry) {
        commands.add(command.toUtf8());
        if (commands.getLast().equals(PURGE)) {
          Collections.replaceAll(commands, SECRET, "");
          erasureIndex = commands.size();
        }
        outcomes.add((long) commands.size());
      }
    }
    entrySizes.add(entry.size());
    return outcomes;
  }

  public List<String> commands() {
    synchronized (commands) {
      return List.copyOf(commands);
    }
  }

  /// Number of commands in each entry that was applied here.
  public List<Integer> entrySizes() {
    return List.copyOf(entrySizes);
  }

  @Override
  public SnapshotImage capture() {
    List<String> image = commands();
    return out -> write(image, out);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    var data = new DataInputStream(in);
    var restored = new ArrayList<String>();
    int count = data.readInt();
    for (int i = 0; i < count; i++) {
      restored.add(data.readUTF());
    }
    if (restored.contains(OF_A_LATER_RELEASE)) {
      throw new LaterVersionException("install the later release");
    }
    synchronized (commands) {
      commands.clear();
      commands.addAll(restored);
      erasureIndex = commands.lastIndexOf(PURGE) + 1L;
    }
  }

  private static void write(List<String> image, OutputStream out) throws IOException {
    var data = new DataOutputStream(out);
    data.writeInt(image.size());
    for (String command : image) {
      data.writeUTF(command);
    }
    data.flush();
  }
}
