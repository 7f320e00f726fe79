@NullMarked
package org.consulkv.config.address;

import org.jspecify.annotations.NullMarked;
