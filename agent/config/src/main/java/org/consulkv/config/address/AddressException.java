package org.consulkv.config.address;

/// An invalid address, network or address template.
public final class AddressException extends RuntimeException {
  AddressException(String message) {
    super(message);
  }
}
