/// Recursion: asks other DNS servers about names outside the agent's domains.
@NullMarked
package org.consulkv.dns.recursion;

import org.jspecify.annotations.NullMarked;
