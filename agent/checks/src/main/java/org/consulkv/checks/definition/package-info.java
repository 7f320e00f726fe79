/// A health check as its user defined it: its fields, its type, and the rules that make it valid.
/// Nothing here runs a check.
@NullMarked
package org.consulkv.checks.definition;

import org.jspecify.annotations.NullMarked;
