/// Addresses in the configuration: network interfaces of this machine, and go-sockaddr templates.
@NullMarked
package org.consulkv.config.address;

import org.jspecify.annotations.NullMarked;
