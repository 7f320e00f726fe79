package org.consulkv.server.security.autoencrypt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.consulkv.base.binary.Bytes;
import org.consulkv.limits.caller.CallerId;
import org.consulkv.pki.CertificateRequest;
import org.consulkv.pki.Issuer;
import org.consulkv.ports.AuditTrail;
import org.consulkv.server.TestServer;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.gateway.Envelope;
import org.consulkv.server.engine.permission.Caller;
import org.consulkv.state.ca.CaCommand;
import org.consulkv.state.ca.CaRoot;
import org.junit.jupiter.api.Test;

class CertificateAuthorityTest {
  private final TestServer node = new TestServer();
  private long generation;
  private final CertificateAuthority authority =
      new CertificateAuthority(
          node.server.writes(), node.store::snapshot, node.log::leads, node.time, () -> generation);

  /// Returns the root that has signed a new certificate.
  private String sign(int days) throws GeneralSecurityException {
    CertificateAuthority.Signed signed =
        authority.sign(
            CertificateRequest.ofAgent("a", List.of("a"), List.of(), Duration.ofDays(days)),
            Issuer.newKeys().getPublic());
    Issuer.parse(signed.certificate()).verify(Issuer.parse(signed.root()).getPublicKey());
    return signed.root();
  }

  @Test
  void needsTheLeaderOnlyToCreateTheRoot() throws Exception {
    node.log.lead(false);
    assertThatThrownBy(() -> sign(3)).isInstanceOf(ApiException.class);
    node.log.lead(true);
    String root = sign(3);
    node.log.lead(false);

    assertThat(sign(3)).isEqualTo(root);
    assertThat(authority.trustedRoot()).contains(root);
  }

  @Test
  void replacesOnlyARootOfALowerGeneration() throws Exception {
    String first = sign(3);
    generation = 1;
    assertThat(authority.trustedRoot()).isEmpty();
    String second = sign(3);
    generation = 0;

    assertThat(sign(3)).isEqualTo(second).isNotEqualTo(first);
  }

  @Test
  void replacesARootThatWouldExpireBeforeTheCertificate() throws Exception {
    String first = sign(3);
    node.time.advance(Duration.ofMinutes(1));

    assertThat(sign(3650)).isNotEqualTo(first);
  }

  @Test
  void keepsTheRootOfTheFirstOfTwoLeaders() throws Exception {
    String first = sign(3);
    node.server
        .writes()
        .propose(new CaCommand.Replace(new CaRoot("late", Bytes.EMPTY, 0, 0)))
        .join();

    assertThat(authority.trustedRoot()).contains(first);
  }

  @Test
  void signsForASecondCallerWhileOneHasTakenAllItCan() throws Exception {
    var proceed = new CompletableFuture<Long>();
    var slow =
        new CertificateAuthority(
            node.server.writes(), node.store::snapshot, node.log::leads, node.time, proceed::join);
    node.server.provide(CertificateAuthority.class, slow);
    String root = sign(3);
    var sign =
        new CertificateAuthority.Sign(
            "a",
            CertificateRequest.ofAgent("a", List.of("a"), List.of(), Duration.ofDays(3)),
            Bytes.owning(Issuer.newKeys().getPublic().getEncoded()));
    Function<String, CompletableFuture<CertificateAuthority.Signed>> from =
        ip ->
            node.server
                .gateway()
                .execute(
                    Envelope.of(
                        Caller.unrestricted(AuditTrail.NONE, CallerId.ofAddress(ip)),
                        Runnable::run),
                    sign);

    long admitted = IntStream.range(0, 40).filter(_ -> !from.apply("10.0.0.1").isDone()).count();
    var other = from.apply("10.0.0.2");
    proceed.complete(generation);

    assertThat(admitted).isEqualTo(28);
    assertThat(other.join().root()).isEqualTo(root);
  }
}
