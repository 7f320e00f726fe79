@NullMarked
package org.consulkv.registry.local;

import org.jspecify.annotations.NullMarked;
