/// The probers that execute a command: scripts, commands in Docker containers, and `systemctl` for
/// services of the operating system.
@NullMarked
package org.consulkv.checks.probe.command;

import org.jspecify.annotations.NullMarked;
