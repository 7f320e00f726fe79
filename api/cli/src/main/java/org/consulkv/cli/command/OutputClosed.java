package org.consulkv.cli.command;

/// The reader of the output has closed it, for example `head`. The command ends without a message.
public final class OutputClosed extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public OutputClosed() {
    super(null, null, false, false);
  }
}
