package org.consulkv.state.kv;

import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.text.ProbeTarget;
import org.consulkv.state.StateVersion;
import org.consulkv.state.StateView;
import org.consulkv.state.kv.Binding.OwnCheck;
import org.consulkv.state.kv.BindingTables.BoundKey;
import org.consulkv.state.radix.WatchSet;
import org.jspecify.annotations.Nullable;

/// The own checks that take their target from the value of their key.
public final class ValueTargets {
  /// Matches no other part of a stored definition: texts escape their quotes, and headers are
  /// lists.
  private static final Pattern TARGET_FIELD = Pattern.compile("\"(HTTP|TCP|GRPC)\":\"");

  /// Starts the id of such a check; other ids are hexadecimal. The target alone is ambiguous:
  /// version 1 stored `{value}` literally, and let anybody with `key:write` choose the value.
  static final String ID_MARK = "v";

  private ValueTargets() {}

  /// The binding of a key, if its value directs a probe.
  public static Optional<BoundKey> binding(StateView view, Key key) {
    return view.version() < StateVersion.KEY_PROBES
        ? Optional.empty()
        : view.first(BindingTables.ID, key, WatchSet.NONE).filter(ValueTargets::followsValue);
  }

  public static boolean followsValue(BoundKey bound) {
    return bound.ownId().startsWith(ID_MARK);
  }

  /// Whether the check takes its target from the value if it is bound now.
  static boolean wouldFollowValue(StateView view, @Nullable OwnCheck own) {
    return view.version() >= StateVersion.KEY_PROBES && hasPlaceholder(own);
  }

  /// Whether the target has a `{value}` that is not replaced until the key is bound again.
  public static boolean isLiteral(BoundKey bound) {
    return !followsValue(bound) && hasPlaceholder(bound.binding().own());
  }

  private static boolean hasPlaceholder(@Nullable OwnCheck own) {
    return own != null && ProbeTarget.followsValue(own.target());
  }

  /// The value of a key, if it is exactly `HOST:PORT`.
  public static Optional<String> address(StateView view, Key key) {
    return KvApply.entry(view, key)
        .map(KvEntry::value)
        .filter(value -> value.length() <= ProbeTarget.MAX_ADDRESS_LENGTH)
        .map(Bytes::toUtf8)
        .filter(ProbeTarget::isAddress);
  }

  /// The definition of the key's own check with the address that is to be probed.
  public static Bytes definition(StateView view, BoundKey bound) {
    Bytes stored = Objects.requireNonNull(bound.binding().own()).definition();
    if (!followsValue(bound)) {
      return stored;
    }
    String json = stored.toUtf8();
    Matcher field = TARGET_FIELD.matcher(json);
    int start = field.find() ? json.indexOf(ProbeTarget.VALUE, field.end()) : -1;
    Optional<String> address = address(view, bound.key());
    return start < 0 || address.isEmpty()
        ? stored
        : Bytes.utf8(
            json.substring(0, start)
                + address.get()
                + json.substring(start + ProbeTarget.VALUE.length()));
  }
}
