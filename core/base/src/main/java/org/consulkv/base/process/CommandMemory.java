package org.consulkv.base.process;

/// The share of the heap that a process without a store gives to the data that it compares.
public final class CommandMemory {
  /// The memory for each of the two copies of data that a command such as `consul kv sync`
  /// compares.
  public static final long DATA_BYTES = Runtime.getRuntime().maxMemory() / 3;

  private CommandMemory() {}
}
