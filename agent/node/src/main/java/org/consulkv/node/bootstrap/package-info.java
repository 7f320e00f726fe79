/// Bootstraps one cluster from servers without a log, and detects recoveries.
@NullMarked
package org.consulkv.node.bootstrap;

import org.jspecify.annotations.NullMarked;
