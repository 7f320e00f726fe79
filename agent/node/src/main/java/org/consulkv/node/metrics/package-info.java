/// Counters, samples and gauges under Consul's names.
@NullMarked
package org.consulkv.node.metrics;

import org.jspecify.annotations.NullMarked;
