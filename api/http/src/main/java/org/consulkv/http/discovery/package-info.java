/// The endpoints of service discovery: the catalog with its health, prepared queries, and network
/// coordinates.
@NullMarked
package org.consulkv.http.discovery;

import org.jspecify.annotations.NullMarked;
