package org.consulkv.server.engine.peer;

import java.util.List;
import org.consulkv.state.Checksum;

/// Recent checksums of another server of this cluster.
///
/// @param checksums the newest first; empty if that server has no valid state
/// @param sameRelease whether it runs the same build as this server
public record ChecksumReport(List<Checksum> checksums, boolean sameRelease) {
  public ChecksumReport {
    checksums = List.copyOf(checksums);
  }
}
