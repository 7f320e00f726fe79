/// The findings of `consul doctor` and of the web interface: [Examination] collects facts,
/// [Diagnosis] judges them, and [FindingsRoute] returns the [Report].
@NullMarked
package org.consulkv.http.cluster.doctor;

import org.jspecify.annotations.NullMarked;
