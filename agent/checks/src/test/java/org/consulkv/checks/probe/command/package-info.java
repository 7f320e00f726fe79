@NullMarked
package org.consulkv.checks.probe.command;

import org.jspecify.annotations.NullMarked;
