/// Agents in the caller's JVM. Start with [org.consulkv.embedded.EmbeddedAgent].
@NullMarked
package org.consulkv.embedded;

import org.jspecify.annotations.NullMarked;
