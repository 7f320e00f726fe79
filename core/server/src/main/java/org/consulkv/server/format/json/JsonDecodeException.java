package org.consulkv.server.format.json;

/// Malformed JSON or a value of the wrong type. The message is that of Go's decoder, as Consul
/// returns it.
public final class JsonDecodeException extends Exception {
  public JsonDecodeException(String message) {
    super(message);
  }
}
