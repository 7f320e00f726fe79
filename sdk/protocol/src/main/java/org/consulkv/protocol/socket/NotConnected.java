package org.consulkv.protocol.socket;

import java.io.IOException;

/// A connection could not be opened, so the request was not sent. The cause says why.

public final class NotConnected extends IOException {
  public NotConnected(Throwable cause) {
    super(cause);
  }
}
