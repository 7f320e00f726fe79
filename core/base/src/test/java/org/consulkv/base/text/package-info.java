@NullMarked
package org.consulkv.base.text;

import org.jspecify.annotations.NullMarked;
