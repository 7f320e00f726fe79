@NullMarked
package org.consulkv.net;

import org.jspecify.annotations.NullMarked;
