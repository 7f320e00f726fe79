package org.consulkv.server.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HexFormat;

/// Settings of one upstream that replace those of the configuration entries. Empty and zero values
/// replace nothing.
public record ChainOverrides(String protocol, String meshGatewayMode, Duration connectTimeout) {
  public static final ChainOverrides NONE = new ChainOverrides("", "", Duration.ZERO);

  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /// Distinguishes customized chains of one service. It hashes the documented fields with FNV-1, in
  /// the scheme of Go's library hashstructure, which reproduces the recorded value.
  String customizationHash() {
    long gateway = hash("MeshGatewayConfig") ^ field("Mode", hash(meshGatewayMode));
    long all =
        hash("")
            ^ field("OverrideProtocol", hash(protocol))
            ^ field("OverrideMeshGateway", gateway)
            ^ field("OverrideConnectTimeout", append(FNV_OFFSET, connectTimeout.toNanos()));
    return HexFormat.of().toHexDigits((int) (all >>> Integer.SIZE));
  }

  private static long field(String name, long valueHash) {
    return append(append(FNV_OFFSET, hash(name)), valueHash);
  }

  private static long hash(String text) {
    long hash = FNV_OFFSET;
    for (byte next : text.getBytes(UTF_8)) {
      hash = (hash * FNV_PRIME) ^ (next & 0xff);
    }
    return hash;
  }

  private static long append(long start, long littleEndian) {
    long hash = start;
    for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE) {
      hash = (hash * FNV_PRIME) ^ ((littleEndian >>> shift) & 0xff);
    }
    return hash;
  }
}
