package org.consulkv.net;

import java.security.Security;

/// Java keeps the addresses of a host name for 30 s, and a failure for 10 s, whatever their TTL is.
/// It reads the settings of that cache once, at the first look-up.
///
/// Threading: thread-safe; the class's lock guards its field.
public final class NameCache {
  private static boolean isDisablingDue;

  private NameCache() {}

  public static synchronized void disable() {
    Security.setProperty("networkaddress.cache.ttl", "0");
    Security.setProperty("networkaddress.cache.negative.ttl", "0");
    isDisablingDue = false;
  }

  /// As [#disable], for a process that looks up names only through this package. The settings take
  /// 10 ms to change, which it saves if it is given IP addresses.
  public static synchronized void disableOnDemand() {
    isDisablingDue = true;
  }

  /// Call it before a name is looked up.
  public static synchronized void prepareLookUp() {
    if (isDisablingDue) {
      disable();
    }
  }
}
