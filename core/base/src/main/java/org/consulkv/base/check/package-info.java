/// The fixed texts in outputs of checks, which agents, servers and commands recognize.
@NullMarked
package org.consulkv.base.check;

import org.jspecify.annotations.NullMarked;
