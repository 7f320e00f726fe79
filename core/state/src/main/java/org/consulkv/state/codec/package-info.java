/// Writes and reads the binary format of messages and files. The generated codecs build on it.
@NullMarked
package org.consulkv.state.codec;

import org.jspecify.annotations.NullMarked;
