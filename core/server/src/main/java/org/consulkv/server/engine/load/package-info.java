/// Counts the requests of each caller, and enforces the rate limits of tokens.
@NullMarked
package org.consulkv.server.engine.load;

import org.jspecify.annotations.NullMarked;
