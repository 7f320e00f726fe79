/// Runs health checks. `CheckRunners` is the entry point: it takes a definition (`definition`),
/// chooses a prober for its type (`probe`), runs it on a schedule (`schedule`), and reports its
/// status and output (`result`).
@NullMarked
package org.consulkv.checks;

import org.jspecify.annotations.NullMarked;
