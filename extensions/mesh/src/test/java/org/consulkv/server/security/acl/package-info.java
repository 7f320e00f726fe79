/// Tests of the replication of configuration entries. They are in this package for its test
/// fixtures.
@NullMarked
package org.consulkv.server.security.acl;

import org.jspecify.annotations.NullMarked;
