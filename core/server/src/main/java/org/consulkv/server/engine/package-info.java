/// The machinery that every request passes. It knows no capability.
@NullMarked
package org.consulkv.server.engine;

import org.jspecify.annotations.NullMarked;
