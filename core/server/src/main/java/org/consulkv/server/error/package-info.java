/// Errors that are reported to clients.
@NullMarked
package org.consulkv.server.error;

import org.jspecify.annotations.NullMarked;
