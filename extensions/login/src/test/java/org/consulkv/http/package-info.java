/// Tests of logins that need the package-private fixture `RunningApi`.
@NullMarked
package org.consulkv.http;

import org.jspecify.annotations.NullMarked;
