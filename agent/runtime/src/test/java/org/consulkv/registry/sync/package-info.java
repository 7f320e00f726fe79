@NullMarked
package org.consulkv.registry.sync;

import org.jspecify.annotations.NullMarked;
