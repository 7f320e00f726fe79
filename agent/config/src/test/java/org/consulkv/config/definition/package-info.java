@NullMarked
package org.consulkv.config.definition;

import org.jspecify.annotations.NullMarked;
