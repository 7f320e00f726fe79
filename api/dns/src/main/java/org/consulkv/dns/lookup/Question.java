package org.consulkv.dns.lookup;

import java.net.InetAddress;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/// The question of a DNS query.
///
/// @param name with the case that the client used, which the answer repeats
/// @param type the number of a record type, including types that exist only in questions (`ANY`,
///   `AXFR`)
/// @param asker the address of the client, for prepared queries that sort by distance: from the
///   client subnet option, else the sender
public record Question(Name name, int type, InetAddress asker) {
  /// The same question for another name, such as the target of an alias.
  public Question of(Name other) {
    return new Question(other, type, asker);
  }

  /// Whether the answer is the same for every name in the zone.
  boolean isAboutZone() {
    return type == Type.AXFR || type == Type.IXFR || type == Type.SOA || type == Type.NS;
  }
}
