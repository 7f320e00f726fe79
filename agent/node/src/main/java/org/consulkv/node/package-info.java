/// The agent: starts, reloads and stops the components of a server or client agent.
@NullMarked
package org.consulkv.node;

import org.jspecify.annotations.NullMarked;
