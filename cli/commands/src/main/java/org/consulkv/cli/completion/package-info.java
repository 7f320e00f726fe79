/// `consul completion`: connects bash and zsh to the program, which computes the candidates.
@NullMarked
package org.consulkv.cli.completion;

import org.jspecify.annotations.NullMarked;
