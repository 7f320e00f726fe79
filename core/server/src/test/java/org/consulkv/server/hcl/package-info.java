@NullMarked
package org.consulkv.server.hcl;

import org.jspecify.annotations.NullMarked;
