/// `consul login`, `consul logout`, and the commands that write auth methods and binding rules.
@NullMarked
package org.consulkv.login.cli;

import org.jspecify.annotations.NullMarked;
