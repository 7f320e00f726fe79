/// Keeps and saves the answers that a client agent gives while no server answers.
@NullMarked
package org.consulkv.node.outage;

import org.jspecify.annotations.NullMarked;
