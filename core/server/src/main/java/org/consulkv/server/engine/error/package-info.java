/// Errors that are reported to clients.
@NullMarked
package org.consulkv.server.engine.error;

import org.jspecify.annotations.NullMarked;
