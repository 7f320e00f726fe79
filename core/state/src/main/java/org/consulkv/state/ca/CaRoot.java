package org.consulkv.state.ca;

import org.consulkv.base.binary.Bytes;

/// The certificate authority with which servers sign certificates.
///
/// @param certificate in PEM
/// @param privateKey an elliptic curve key in PKCS #8
/// @param generation `auto_encrypt.ca_generation` of the server that created it

public record CaRoot(String certificate, Bytes privateKey, long generation, long modifyIndex) {
  /// Omits the private key.
  @Override
  public String toString() {
    return "CaRoot[generation=" + generation + ", modifyIndex=" + modifyIndex + "]";
  }
}
