@NullMarked
package org.consulkv.node.vitals;

import org.jspecify.annotations.NullMarked;
