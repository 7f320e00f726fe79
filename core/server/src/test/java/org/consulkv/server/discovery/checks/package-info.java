@NullMarked
package org.consulkv.server.discovery.checks;

import org.jspecify.annotations.NullMarked;
