/// Access control for every front end: callers, permissions, denials, and the compiled rules that
/// decide.
@NullMarked
package org.consulkv.server.engine.permission;

import org.jspecify.annotations.NullMarked;
