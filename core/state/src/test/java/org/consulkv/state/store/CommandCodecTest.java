package org.consulkv.state.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.CodedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.consulkv.base.binary.Bytes;
import org.consulkv.ports.Invariant;
import org.consulkv.state.Command;
import org.consulkv.state.Outcome;
import org.consulkv.state.ProtobufMessages;
import org.consulkv.state.Stamp;
import org.consulkv.state.TestStore;
import org.consulkv.state.codec.CommandGen;
import org.consulkv.state.kv.Key;
import org.consulkv.state.kv.KvCommand;
import org.consulkv.testkit.records.RecordVariants;
import org.consulkv.testkit.seed.Gen;
import org.consulkv.testkit.seed.SeededTest;
import org.junit.jupiter.api.Test;

class CommandCodecTest {
  @SeededTest(runs = 300)
  void decodesWhatItEncoded(Gen gen) {
    Command command = CommandGen.command(gen);
    assertThat(CommandCodec.decode(CommandCodec.encode(command))).isEqualTo(command);
  }

  @SeededTest(runs = 300)
  void skipsFieldsOfALaterRelease(Gen gen) throws IOException {
    Command command = CommandGen.command(gen);
    assertThat(CommandCodec.decode(withLaterFields(CommandCodec.encode(command))))
        .isEqualTo(command);
  }

  /// The same message with unknown fields around its own and within.
  private static Bytes withLaterFields(Bytes encoded) throws IOException {
    CodedInputStream in = CodedInputStream.newInstance(encoded.shared());
    in.readTag();
    int kind = in.readUInt32();
    in.readTag();
    byte[] content = in.readByteArray();
    return Bytes.owning(
        ProtobufMessages.message(out -> {
          out.writeString(99, "later");
          out.writeUInt32(1, kind);
          out.writeFixed64(98, 42);
          out.writeByteArray(
              3,
              ProtobufMessages.message(inner -> {
                inner.writeRawBytes(content);

                inner.writeString(97, "later");
                inner.writeUInt64(96, 7);
              }));
        }));
  }

  @Test
  void skipsAnUnknownKindIfThatIsAllowed() {
    Bytes later = kind(9_999, true);
    assertThat(CommandCodec.decode(later)).isEqualTo(new Command.Ignored(9_999));
    TestStore driver = new TestStore();
    assertThat(driver.store.apply(List.of(later))).containsExactly(new Outcome.Ignored(9_999));
    assertThat(driver.index()).isEqualTo(2);
  }

  @Test
  void stopsAtAnUnknownKindOtherwise() {
    assertThatThrownBy(() -> CommandCodec.decode(kind(9_999, false)))
        .isInstanceOf(Invariant.Broken.class)
        .hasMessageContaining("9999");
  }

  @Test
  void stopsAtADamagedCommand() {
    Bytes damaged = Bytes.owning(new byte[] {8, 1, 26, 100, 1});
    assertThatThrownBy(() -> CommandCodec.decode(damaged)).isInstanceOf(Invariant.Broken.class);
  }

  /// It is no reason to stop.
  @Test
  void refusesAMalformedCommandOfAnotherAgent() {
    Bytes damaged = Bytes.owning(new byte[] {8, 1, 26, 100, 1});
    for (Bytes received : List.of(Bytes.EMPTY, damaged, kind(9_999, false))) {
      assertThatThrownBy(() -> CommandCodec.read(received)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void keepsEveryComponentOfAStamp() {
    Command delete = new KvCommand.Delete(Key.of("a"));
    List<Stamp> stamps = new ArrayList<>(RecordVariants.variants(Stamp.class).values());
    stamps.addAll(
        List.of(
            new Stamp(1, "", null),
            new Stamp(0, "author", null),
            new Stamp(0, "", new Stamp.ClockReading(1, 2, 3))));

    for (Stamp stamp : stamps) {
      var stamped = new Command.Stamped(delete, stamp);
      assertThat(CommandCodec.decode(CommandCodec.encode(stamped))).isEqualTo(stamped);
    }
  }

  @Test
  void marksACommandAsAutomaticWithoutChangingIt() {
    Command delete = new KvCommand.Delete(Key.of("a"));
    Bytes plain = CommandCodec.encode(delete);
    Bytes marked = CommandCodec.automatic(plain);

    assertThat(CommandCodec.isAutomatic(plain)).isFalse();
    assertThat(CommandCodec.isAutomatic(marked)).isTrue();
    assertThat(CommandCodec.decode(marked)).isEqualTo(delete);
  }

  private static Bytes kind(int number, boolean ignorable) {
    return Bytes.owning(
        ProtobufMessages.message(out -> {
          out.writeUInt32(1, number);
          out.writeBool(2, ignorable);
        }));
  }
}
