package org.consulkv.state.activity;

import org.consulkv.state.Index;
import org.consulkv.state.Table;

/// States that an outage, and each earlier one of its subject, was dismissed (ADR 0930).
///
/// @param removal the row of the activity log that began the outage
public record Dismissal(Activity removal, long index) {
  static final Index<Dismissal, Long> ID =
      Index.unique("id", row -> row.removal.id(), Index::sequenceKey);

  public static final Table<Dismissal> TABLE =
      Table.of(41, ActivityCodec.DISMISSAL, Dismissal::index, ID);
}
