/// The agent: starts, reloads and stops the components of a server or client agent.
@NullMarked
package org.consulkv.agent;

import org.jspecify.annotations.NullMarked;
