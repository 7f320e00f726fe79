/// Tests third-party Consul clients against the distribution.
@NullMarked
package org.consulkv.clients;

import org.jspecify.annotations.NullMarked;
