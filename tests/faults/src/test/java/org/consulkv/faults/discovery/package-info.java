/// Checks the contract of discovery: backends whose true state the test knows, observers that ask
/// for them in every way, and partial faults.
@NullMarked
package org.consulkv.faults.discovery;

import org.jspecify.annotations.NullMarked;
