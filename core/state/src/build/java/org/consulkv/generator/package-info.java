/// The program with which the build generates codecs from the `.proto` files.
@NullMarked
package org.consulkv.generator;

import org.jspecify.annotations.NullMarked;
