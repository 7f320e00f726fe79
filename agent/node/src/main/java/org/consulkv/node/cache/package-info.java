/// The cache from which an agent answers reads without a server: its views, the policy for their
/// age, their invalidation, and their file.
@NullMarked
package org.consulkv.node.cache;

import org.jspecify.annotations.NullMarked;
