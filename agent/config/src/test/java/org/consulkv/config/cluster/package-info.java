@NullMarked
package org.consulkv.config.cluster;

import org.jspecify.annotations.NullMarked;
