@NullMarked
package org.consulkv.config;

import org.jspecify.annotations.NullMarked;
