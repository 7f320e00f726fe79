/// The service mesh: certificates of services, intentions, configuration entries and their chains.
@NullMarked
package org.consulkv.server.mesh;

import org.jspecify.annotations.NullMarked;
