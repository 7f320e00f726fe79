package org.consulkv.interop.rpc.method;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgWriter;
import org.junit.jupiter.api.Test;

class SnapshotRequestTest {
  @Test
  void refusesARestoreWithAnUnknownField() {
    Bytes request = new MsgWriter().map(2).text("Op").integer(1).text("Dry").bool(true).toBytes();

    assertThatThrownBy(() -> SnapshotRequest.decode(request)).hasMessage("unknown field Dry");
  }
}
