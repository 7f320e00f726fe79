package org.consulkv.cli.command;

/// The reader of the output has closed it, for example `head`. The command ends without a message.
public final class OutputClosed extends RuntimeException {
  public OutputClosed() {
    super(null, null, false, false);
  }
}
