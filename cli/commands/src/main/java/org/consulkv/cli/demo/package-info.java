/// The commands of `consul demo`.
@NullMarked
package org.consulkv.cli.demo;

import org.jspecify.annotations.NullMarked;
