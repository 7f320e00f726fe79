/// The status and the output of one run of a health check, and bounded buffers for what the target
/// sends.
@NullMarked
package org.consulkv.checks.result;

import org.jspecify.annotations.NullMarked;
