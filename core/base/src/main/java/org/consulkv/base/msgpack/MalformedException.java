package org.consulkv.base.msgpack;

/// Thrown for messages that do not follow the protocol. The receiver drops such messages.
public class MalformedException extends Exception {
  private final boolean truncated;

  public MalformedException(String message) {
    this(message, false);
  }

  private MalformedException(String message, boolean truncated) {
    super(message);
    this.truncated = truncated;
  }

  /// The message is incomplete; it may become valid when more bytes arrive.
  public static MalformedException truncated() {
    return new MalformedException("the message is truncated", true);
  }

  public boolean isTruncated() {
    return truncated;
  }
}
