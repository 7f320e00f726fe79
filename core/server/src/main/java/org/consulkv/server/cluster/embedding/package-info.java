/// Operations for programs that embed servers.
@NullMarked
package org.consulkv.server.cluster.embedding;

import org.jspecify.annotations.NullMarked;
