package org.consulkv.interop.snapshot;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consulkv.pki.KeyEncryption;
import org.consulkv.server.cluster.operator.ForeignFormat;
import org.consulkv.server.cluster.operator.UploadedSnapshot;
import org.consulkv.server.engine.error.ApiException;
import org.consulkv.server.engine.error.ErrorKind;
import org.consulkv.state.Snapshot;
import org.consulkv.state.kv.BindingTables;
import org.consulkv.state.kv.ExpiryTables;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Lets a server save and restore snapshots in the format of HashiCorp Consul. Every server loads
/// this class, and the rest of the package at the first conversion.
///
/// @param encryption protects the key of the certificate authority, which Consul has in plain text
public record ConsulFormat(KeyEncryption encryption) implements ForeignFormat {
  private static final Logger LOG = LoggerFactory.getLogger("agent.server");

  @Override
  public Converted export(String name, Snapshot state, boolean force) {
    Matcher parts = Pattern.compile("consul(?:-1\\.([0-9]{1,2}))?(-detached)?").matcher(name);
    if (!parts.matches()) {
      throw new ApiException(ErrorKind.BAD_REQUEST, "format must be native or consul");
    }
    int minor =
        parts.group(1) == null
            ? ConsulExport.Target.DEFAULT.minor()
            : Integer.parseInt(parts.group(1));
    var servers = new ConsulExport.Target(minor, parts.group(2) != null);
    servers.requireSupport(state);
    if (!force) {
      requireOnlyPlainKeys(state);
    }
    return new Converted(
        out -> ConsulExport.write(state, encryption, servers, out),
        servers.omissions(state, encryption).omitted());
  }

  /// Readers take such a key as proof that its writer is alive, and Consul would keep it for ever.
  private static void requireOnlyPlainKeys(Snapshot state) {
    long expiring = state.rows(ExpiryTables.DEADLINES).count();
    long checked = state.rows(BindingTables.BINDINGS).count();
    if (expiring + checked > 0) {
      throw new ApiException(
          ErrorKind.CONFLICT,
          "Consul would make expiring and health-checked keys permanent and passing; delete them,"
              + " or accept that with -force or ?force: expiring="
              + expiring
              + " health_checked="
              + checked);
    }
  }

  @Override
  public Runnable convert(UploadedSnapshot received, Snapshot present, boolean force) {
    Optional<ConversionReport> report =
        convertFor(ConsulImport.Target.replacing(present, encryption), received, force);
    return () -> report.ifPresent(it -> it.omitted().forEach(ConsulFormat::logOmission));
  }

  private static void logOmission(String what, long count) {
    LOG.atWarn()
        .addKeyValue("count", count)
        .addKeyValue("omitted", what)
        .log("part of the Consul snapshot was not restored");
  }

  /// @param force whether to accept [ConversionReport#lostProtections]
  /// @return empty if the upload has another format
  /// @throws ApiException if the state is invalid, or protections would be lost
  static Optional<ConversionReport> convertFor(
      ConsulImport.Target target, UploadedSnapshot received, boolean force) {
    try (InputStream start = received.open()) {
      if (!ConsulImport.recognizes(start.read())) {
        return Optional.empty();
      }
      ConversionReport report =
          received.replace((in, out) -> ConsulImport.convert(in, target, out));
      if (!force && !report.lostProtections().isEmpty()) {
        throw new ApiException(
            ErrorKind.BAD_REQUEST,
            "the snapshot has unsupported settings or names that may restrict access; change them"
                + " in Consul, or restore it with force: "
                + String.join(" | ", report.lostProtections()));
      }
      return Optional.of(report);
    } catch (IOException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "failed to convert the Consul snapshot: " + e.getMessage(), e);
    }
  }
}
