package org.consulkv.mesh.chain;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.consulkv.base.text.GoDuration;
import org.consulkv.net.Ascii;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.server.format.json.ConfigJson;
import org.consulkv.server.format.json.JsonDecodeException;
import org.consulkv.state.configentry.ConfigValue;
import org.consulkv.state.configentry.ConfigValue.Absent;
import org.consulkv.state.configentry.ConfigValue.Fields;
import org.consulkv.state.configentry.ConfigValue.Numeric;
import org.consulkv.state.configentry.ConfigValue.Text;

/// Settings of one upstream that replace those of the configuration entries. Empty and zero values
/// replace nothing.
public record ChainOverrides(String protocol, String meshGatewayMode, Duration connectTimeout) {
  public static final ChainOverrides NONE = new ChainOverrides("", "", Duration.ZERO);

  private static final String UNDECODABLE = "Bad request: Request decoding failed: ";
  private static final long FNV_OFFSET = 0xcbf29ce484222325L;
  private static final long FNV_PRIME = 0x100000001b3L;

  /// Reads the body of a request.
  ///
  /// @throws ApiException if it is malformed
  public static ChainOverrides parse(byte[] bytes) {
    Fields body;
    try {
      body = ConfigJson.read(bytes);
    } catch (JsonDecodeException e) {
      throw new ApiException(ErrorKind.BAD_REQUEST, UNDECODABLE + e.getMessage(), e);
    }
    String mode =
        switch (field(body, "OverrideMeshGateway")) {
          case Absent _ -> "";
          case Fields gateway -> text(gateway, "Mode");
          default -> throw undecodable("OverrideMeshGateway", "expected an object");
        };
    if (!List.of("", "none", "local", "remote").contains(mode)) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "Invalid OverrideMeshGateway.Mode parameter");
    }
    String protocol = Ascii.lower(text(body, "OverrideProtocol"));
    if (!List.of("", "tcp", "http", "http2", "grpc").contains(protocol)) {
      throw new ApiException(
          ErrorKind.BAD_REQUEST,
          "Invalid OverrideProtocol parameter: must be tcp, http, http2 or grpc");
    }
    return new ChainOverrides(protocol, mode, duration(body, "OverrideConnectTimeout"));
  }

  private static Duration duration(Fields object, String name) {
    if (field(object, name) instanceof Numeric(double nanos)) {
      return Duration.ofNanos((long) nanos);
    }
    try {
      return field(object, name) instanceof Absent
          ? Duration.ZERO
          : GoDuration.parse(text(object, name));
    } catch (IllegalArgumentException e) {
      throw undecodable(name, String.valueOf(e.getMessage()));
    }
  }

  private static String text(Fields object, String name) {
    return switch (field(object, name)) {
      case Absent _ -> "";
      case Text(String text) -> text;
      default -> throw undecodable(name, "expected a string");
    };
  }

  /// Names are compared without case and underscores.
  private static ConfigValue field(Fields object, String name) {
    return object.fields().entrySet().stream()
        .filter(field -> Ascii.same(field.getKey().replace("_", ""), name))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElseGet(Absent::new);
  }

  private static ApiException undecodable(String field, String problem) {
    return new ApiException(
        ErrorKind.BAD_REQUEST, UNDECODABLE + "error decoding '" + field + "': " + problem);
  }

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
