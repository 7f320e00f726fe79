/// `consul agent -secure`: creates, distributes and applies the secrets of a cluster.
@NullMarked
package org.consulkv.runtime.secure;

import org.jspecify.annotations.NullMarked;
