package org.consulkv.gossip.wire;

import org.consulkv.base.msgpack.MalformedException;

/// The other member probably has another gossip key, or only one of the two has a key.
public final class KeyMismatchException extends MalformedException {
  public KeyMismatchException(String message) {
    super(message);
  }
}
