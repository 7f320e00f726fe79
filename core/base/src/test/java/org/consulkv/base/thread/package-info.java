@NullMarked
package org.consulkv.base.thread;

import org.jspecify.annotations.NullMarked;
