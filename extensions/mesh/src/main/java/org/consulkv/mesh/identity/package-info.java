/// Certificates of services: the agent's cache, and its calls to the certificate authority.
@NullMarked
package org.consulkv.mesh.identity;

import org.jspecify.annotations.NullMarked;
