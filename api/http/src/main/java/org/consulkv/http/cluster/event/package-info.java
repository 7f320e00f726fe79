/// `/v1/event`.
@NullMarked
package org.consulkv.http.cluster.event;

import org.jspecify.annotations.NullMarked;
