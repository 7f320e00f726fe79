package org.consulkv.rpc;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.consulkv.ports.rpc.CallerRole;
import org.jspecify.annotations.Nullable;

/// Requires that the caller on one connection keeps the role that it had at the handshake, because
/// the handlers of the connection remember it.
///
/// Threading: confined to the event loop of the connection.
final class CallerRoleCheck implements CertificateGuard.Verifier<Optional<RpcTls>> {
  private final RpcTls accepted;
  private @Nullable CallerRole role;

  private CallerRoleCheck(RpcTls accepted) {
    this.accepted = accepted;
  }

  /// Returns the guard of an incoming connection, in our protocol or another.
  ///
  /// @param accepted the settings of its handshake
  static CertificateGuard<?> guard(RpcTls accepted, Supplier<Optional<RpcTls>> current) {
    return new CertificateGuard<>(
        current,
        new CallerRoleCheck(accepted),
        HandshakeFailures.INCOMING,
        channel -> {
          var _ = channel.close();
        });
  }

  @Override
  public void verify(Optional<RpcTls> settings, List<X509Certificate> chain)
      throws CertificateException {
    RpcTls current = settings.filter(RpcTls::verifyIncoming).orElse(accepted);
    CallerRole now = current.callers().roleOf(chain);
    if (role == null) {
      role = current.equals(accepted) ? now : accepted.callers().roleOf(chain);
    }
    if (now != role || (now == CallerRole.ANONYMOUS && !current.callers().admitsAnonymous())) {
      throw new CertificateException(
          chain.getFirst().getSubjectX500Principal().getName()
              + " has expired, or the trusted authorities or names have changed");
    }
  }
}
