package org.consulkv.ports;

import java.util.HashMap;
import java.util.Map;

/// The stacks of this process's threads as text, to explain a hang.
public final class ThreadDump {
  private ThreadDump() {}

  /// Lists all platform threads, and these virtual ones. The text begins with a line break.
  public static String capture(Thread... virtual) {
    Map<Thread, StackTraceElement[]> all = new HashMap<>(Thread.getAllStackTraces());
    for (Thread thread : virtual) {
      all.put(thread, thread.getStackTrace());
    }
    var text = new StringBuilder();
    all.forEach((thread, frames) -> {
      text.append('\n').append(thread.getName()).append(' ').append(thread.getState());
      for (StackTraceElement frame : frames) {
        text.append("\n  at ").append(frame);
      }
    });
    return text.toString();
  }
}
