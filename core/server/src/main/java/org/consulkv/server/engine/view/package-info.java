/// Views: the rows of one service, prefix or key at an index, and the differences between them.
@NullMarked
package org.consulkv.server.engine.view;

import org.jspecify.annotations.NullMarked;
