/// The operations on nodes, services and checks.
@NullMarked
package org.consulkv.server.catalog;

import org.jspecify.annotations.NullMarked;
