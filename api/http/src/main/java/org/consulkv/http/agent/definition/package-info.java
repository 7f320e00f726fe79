/// Reads definitions of services and checks in request bodies.
@NullMarked
package org.consulkv.http.agent.definition;

import org.jspecify.annotations.NullMarked;
