/// Tests of `consul acl`, `consul login` and `consul logout`.
@NullMarked
package org.consulkv.cli.acl;

import org.jspecify.annotations.NullMarked;
