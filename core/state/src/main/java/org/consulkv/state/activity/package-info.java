/// The activity log: a bounded table of what happened to checks, instances, nodes, locks and
/// servers (ADR 0870).
@NullMarked
package org.consulkv.state.activity;

import org.jspecify.annotations.NullMarked;
