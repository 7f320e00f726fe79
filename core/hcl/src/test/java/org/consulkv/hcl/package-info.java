@NullMarked
package org.consulkv.hcl;

import org.jspecify.annotations.NullMarked;
