@NullMarked
package org.consulkv.config.source;

import org.jspecify.annotations.NullMarked;
