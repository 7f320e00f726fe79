/// Service discovery: the catalog with its health, and the ways to query it.
@NullMarked
package org.consulkv.server.discovery;

import org.jspecify.annotations.NullMarked;
