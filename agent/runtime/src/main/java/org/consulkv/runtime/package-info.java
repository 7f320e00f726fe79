/// The agent: starts, reloads and stops the components of a server or client agent.
@NullMarked
package org.consulkv.runtime;

import org.jspecify.annotations.NullMarked;
