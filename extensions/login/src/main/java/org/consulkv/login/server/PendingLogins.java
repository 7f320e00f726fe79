package org.consulkv.login.server;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import org.consulkv.ports.Clock;
import org.consulkv.state.acl.AuthMethod;

/// OIDC logins whose users are at the provider, by their `state` parameter. Beginning a login needs
/// no token, so their number is limited. An address that begins too many displaces only its own.
/// When all places are taken, the address with the most logins loses one.
///
/// Threading: thread-safe; guarded by this object's lock.
final class PendingLogins {
  static final Duration TTL = Duration.ofMinutes(10);
  static final int MAX_LOGINS = 1_000;
  static final int MAX_PER_SOURCE = 100;

  /// @param method as it was when the login began
  /// @param nonce that the ID token must contain
  /// @param verifier the PKCE code verifier (RFC 7636)
  record Login(AuthMethod method, OidcRequest request, String nonce, String verifier) {}

  private record Pending(String state, Login login, long startNanos) {}

  private final Clock clock;
  private final SequencedMap<String, Pending> byState = new LinkedHashMap<>();

  PendingLogins(Clock clock) {
    this.clock = clock;
  }

  synchronized void add(String state, Login login) {
    byState.values().removeIf(this::isExpired);
    // In the order of each address's oldest login, which decides between equal counts.
    Map<String, List<Pending>> bySource =
        byState.values().stream()
            .collect(
                groupingBy(
                    pending -> pending.login().request().source(), LinkedHashMap::new, toList()));
    List<Pending> sameSource = bySource.getOrDefault(login.request().source(), List.of());
    if (sameSource.size() >= MAX_PER_SOURCE) {
      byState.remove(sameSource.getFirst().state());
    } else if (byState.size() >= MAX_LOGINS) {
      List<Pending> most = Collections.max(bySource.values(), Comparator.comparingInt(List::size));
      byState.remove(most.getFirst().state());
    }
    byState.put(state, new Pending(state, login, clock.nanos()));
  }

  /// Removes a login, and returns it unless it has expired.
  synchronized Optional<Login> take(String state) {
    return Optional.ofNullable(byState.remove(state))
        .filter(pending -> !isExpired(pending))
        .map(Pending::login);
  }

  private boolean isExpired(Pending pending) {
    return clock.nanos() - pending.startNanos() >= TTL.toNanos();
  }
}
