package org.consulkv.runtime.diagnostics;

import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.consulkv.base.file.FileErrors;
import org.consulkv.base.pem.PemStores;
import org.consulkv.config.AgentConfig;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls.Certificate;

/// Lists when the certificates of an agent expire.
///
/// Threading: immutable.
///
/// @param calls the expiry of the loaded certificate for calls between agents
/// @param others the certificates of extensions
public record CertificateProbe(
    Supplier<Optional<Instant>> calls, Supplier<List<MonitoredCertificate>> others) {

  /// Blocks.
  List<Certificate> list(AgentConfig config) {
    List<Certificate> all = new ArrayList<>();
    boolean issued = config.rpcTls().autoEncrypt().forRpc();
    calls.get().ifPresent(end -> all.add(loaded("RPC certificate", end, issued)));
    others.get().stream()
        .filter(it -> !it.renewed())
        .forEach(
            it -> it.expiry().get().ifPresent(end -> all.add(loaded(it.purpose(), end, false))));
    // While an authority is replaced, the file also has the old one.
    String authorities = config.rpcTls().certificates().caFile();
    if (!authorities.isEmpty()) {
      all.add(read("certificate authority", authorities, LongSummaryStatistics::getMax));
    }
    if (config.ports().https() > 0 && config.https().hasCertificate()) {
      all.add(read("HTTPS certificate", config.https().certFile(), LongSummaryStatistics::getMin));
    }
    return all;
  }

  private static Certificate loaded(String purpose, Instant end, boolean renewed) {
    return new Certificate(purpose, end.toEpochMilli(), renewed, "");
  }

  /// @param decisive selects one of the times of expiry in the file
  private static Certificate read(
      String kind, String file, ToLongFunction<LongSummaryStatistics> decisive) {
    String purpose = kind + " in " + file;
    try {
      LongSummaryStatistics ends =
          PemStores.certificates(Path.of(file)).stream()
              .mapToLong(it -> ((X509Certificate) it).getNotAfter().toInstant().toEpochMilli())
              .summaryStatistics();
      return ends.getCount() == 0
          ? new Certificate(purpose, 0, false, "the file has no certificate")
          : new Certificate(purpose, decisive.applyAsLong(ends), false, "");
    } catch (IOException e) {
      return new Certificate(purpose, 0, false, FileErrors.describe(e));
    }
  }
}
