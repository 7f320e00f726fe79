/// Durable file operations.
@NullMarked
package org.consulkv.base.file;

import org.jspecify.annotations.NullMarked;
