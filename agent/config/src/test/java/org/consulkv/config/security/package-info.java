@NullMarked
package org.consulkv.config.security;

import org.jspecify.annotations.NullMarked;
