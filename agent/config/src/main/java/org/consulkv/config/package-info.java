/// The agent's configuration: files in HCL and JSON and command-line flags, merged by Consul's
/// rules into one immutable record per section.
@NullMarked
package org.consulkv.config;

import org.jspecify.annotations.NullMarked;
