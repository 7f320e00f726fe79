/// Bootstraps one cluster from servers without a log, and detects recoveries.
@NullMarked
package org.consulkv.runtime.bootstrap;

import org.jspecify.annotations.NullMarked;
