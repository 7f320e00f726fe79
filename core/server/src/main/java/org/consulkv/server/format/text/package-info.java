/// Parses the numbers and flags of requests, with the error messages that clients expect.
@NullMarked
package org.consulkv.server.format.text;

import org.jspecify.annotations.NullMarked;
