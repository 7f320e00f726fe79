/// `consul agent -secure`: creates, distributes and applies the secrets of a cluster.
@NullMarked
package org.consulkv.agent.secure;

import org.jspecify.annotations.NullMarked;
