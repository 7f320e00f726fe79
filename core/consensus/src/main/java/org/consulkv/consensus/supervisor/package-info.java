/// The life cycle of Ratis. [RatisSupervisor] starts a Ratis server after [LogLoader] has loaded
/// the files, and replaces it after a failed write or a repair. [StartupTracker] knows whether the
/// state is valid yet (ADR 0613).
@NullMarked
package org.consulkv.consensus.supervisor;

import org.jspecify.annotations.NullMarked;
