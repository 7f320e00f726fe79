/// Many client agents in one JVM, for the row `fleet`. They are the product's own agents, on shared
/// event loops and without listeners for HTTP and DNS.
@NullMarked
package org.consulkv.benchmarks.fleet;

import org.jspecify.annotations.NullMarked;
