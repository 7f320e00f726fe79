/// Reads HCL and JSON, the languages of configuration files and ACL rules, as a tree with line
/// numbers.
@NullMarked
package org.consulkv.hcl;

import org.jspecify.annotations.NullMarked;
