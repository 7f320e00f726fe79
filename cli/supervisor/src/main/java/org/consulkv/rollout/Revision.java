package org.consulkv.rollout;

import org.consulkv.base.collection.OrderedKey;

/// The keys of a folder after one write.
///
/// @param version a digest of the names and values, so equal files have equal versions
/// @param index the `X-Consul-Index` of the folder; 0 for files of an earlier process
public record Revision(String version, long index) implements Comparable<Revision> {

  /// No files, or no retry.
  public static final Revision NONE = new Revision("", 0);

  /// Whether this, as the value and index of the retry key, voids the refusal of a revision.
  public boolean voids(Revision refused) {
    return version.equals(refused.version) && index > refused.index;
  }

  /// Whether this has the files of the other revision, and is not from an earlier write of them.
  boolean covers(Revision other) {
    return version.equals(other.version) && index >= other.index;
  }

  @Override
  public int compareTo(Revision other) {
    return OrderedKey.compare(this, other);
  }
}
