/// `/v1/activity`: the activity log.
@NullMarked
package org.consulkv.http.cluster.activity;

import org.jspecify.annotations.NullMarked;
