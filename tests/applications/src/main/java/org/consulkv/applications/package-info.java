/// The backends and callers that `tests/benchmarks/run calls-java` and its siblings start. They
/// find their agent in `CONSUL_HTTP_ADDR`, or in Spring's properties.
@NullMarked
package org.consulkv.applications;

import org.jspecify.annotations.NullMarked;
