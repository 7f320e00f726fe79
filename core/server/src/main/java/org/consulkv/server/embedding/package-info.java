/// Operations for programs that embed servers.
@NullMarked
package org.consulkv.server.embedding;

import org.jspecify.annotations.NullMarked;
