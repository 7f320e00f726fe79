/// Reads the activity log, and does the leader's part in keeping it (ADR 0870).
@NullMarked
package org.consulkv.server.cluster.activity;

import org.jspecify.annotations.NullMarked;
