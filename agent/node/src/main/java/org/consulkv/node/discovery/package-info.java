/// Finds the addresses to join: from Kubernetes, from AWS, or with a command.
@NullMarked
package org.consulkv.node.discovery;

import org.jspecify.annotations.NullMarked;
