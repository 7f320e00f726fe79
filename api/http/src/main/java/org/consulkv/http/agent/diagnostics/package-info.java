/// Thread dumps and flight recordings of the agent, for `consul debug`.
@NullMarked
package org.consulkv.http.agent.diagnostics;

import org.jspecify.annotations.NullMarked;
