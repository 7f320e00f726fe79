/// Definitions of services and checks, independent of the format that they are written in.
@NullMarked
package org.consulkv.config.definition;

import org.jspecify.annotations.NullMarked;
