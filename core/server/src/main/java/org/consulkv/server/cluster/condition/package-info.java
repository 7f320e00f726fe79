/// The conditions of degraded and damaged servers, as operators see them.
@NullMarked
package org.consulkv.server.cluster.condition;

import org.jspecify.annotations.NullMarked;
