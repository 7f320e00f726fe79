package org.consulkv.membership.pool;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.UUID;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.gossip.serf.PoolEvent;
import org.consulkv.membership.event.UserEvent;
import org.junit.jupiter.api.Test;

class UserEventCodecTest {
  private static final UUID ID = UUID.fromString("11111111-2222-3333-4444-555555555555");
  private static final UserEvent EVENT =
      new UserEvent(ID, "deploy", Bytes.utf8("v1"), "n.", "web", "a", 7);

  @Test
  void usesTheKeysOfConsul() {
    MsgWriter consul = new MsgWriter().map(7).text("ID").text(ID.toString());
    consul.text("n").text("deploy").text("p").text("v1");
    consul.text("nf").text("n.").text("sf").text("web").text("tf").text("a").text("v").integer(1);

    assertThat(UserEventCodec.encode(EVENT)).isEqualTo(consul.toBytes());
    assertThat(
            UserEventCodec.decode(
                new PoolEvent.User(7, "consul:event:deploy", consul.toBytes(), false)))
        .hasValue(EVENT);
  }

  @Test
  void omitsEmptyValues() throws Exception {
    Bytes encoded = UserEventCodec.encode(new UserEvent(ID, "deploy", Bytes.EMPTY, "", "", "", 7));
    assertThat(new MsgReader(encoded).map().names()).containsExactly("ID", "n", "v");
  }
}
