/// Reads HCL and JSON, the languages of configuration files and ACL rules, as a tree that knows its
/// lines.
@NullMarked
package org.consulkv.hcl;

import org.jspecify.annotations.NullMarked;
