@NullMarked
package org.consulkv.node.diagnostics;

import org.jspecify.annotations.NullMarked;
