@NullMarked
package org.consulkv.server.discovery.removal;

import org.jspecify.annotations.NullMarked;
