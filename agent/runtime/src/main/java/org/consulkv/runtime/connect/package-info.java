/// Certificates of services: the agent's cache, and its calls to the certificate authority.
@NullMarked
package org.consulkv.runtime.connect;

import org.jspecify.annotations.NullMarked;
