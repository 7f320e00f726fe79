@NullMarked
package org.consulkv.base.pem;

import org.jspecify.annotations.NullMarked;
