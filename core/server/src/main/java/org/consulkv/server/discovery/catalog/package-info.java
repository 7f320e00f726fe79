/// The operations on nodes, services and checks.
@NullMarked
package org.consulkv.server.discovery.catalog;

import org.jspecify.annotations.NullMarked;
