package org.consulkv.state.kv;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import org.consulkv.ports.Bytes;
import org.consulkv.state.RowCodec;
import org.consulkv.state.RowHasher;
import org.consulkv.state.codec.ProtobufFields;
import org.consulkv.state.kv.KvTable.Reaped;
import org.consulkv.state.kv.KvTable.Tombstone;
import org.consulkv.state.session.SessionId;
import org.jspecify.annotations.Nullable;

/// Encodes the rows of the key-value tables.
public final class KvCodec {
  private KvCodec() {}

  private static final int KEY = 1;
  private static final int VALUE = 2;
  private static final int FLAGS = 3;
  private static final int LOCK_INDEX = 4;
  private static final int HOLDER = 5;
  private static final int CREATE_INDEX = 6;
  private static final int MODIFY_INDEX = 7;

  public static final RowCodec<KvEntry> ENTRY =
      new RowCodec<>() {
        @Override
        public void write(KvEntry entry, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, KEY, entry.key().encoded());
          ProtobufFields.bytes(out, VALUE, entry.value());
          ProtobufFields.number(out, FLAGS, entry.flags());
          ProtobufFields.number(out, LOCK_INDEX, entry.lockIndex());
          SessionId holder = entry.holder();
          if (holder != null) {
            ProtobufFields.bytes(out, HOLDER, holder.encoded());
          }
          ProtobufFields.number(out, CREATE_INDEX, entry.createIndex());
          ProtobufFields.number(out, MODIFY_INDEX, entry.modifyIndex());
        }

        @Override
        public long hash(KvEntry entry, RowHasher hasher) {
          long hash = hasher.hash(entry.key().encoded(), entry.value());
          hash = RowHasher.mix(hash, entry.createIndex());
          hash = RowHasher.mix(hash, entry.modifyIndex());
          hash = RowHasher.mix(hash, entry.flags());
          hash = RowHasher.mix(hash, entry.lockIndex());
          SessionId holder = entry.holder();
          return holder == null
              ? hash
              : RowHasher.mix(
                  RowHasher.mix(hash, holder.value().getMostSignificantBits()),
                  holder.value().getLeastSignificantBits());
        }

        @Override
        public KvEntry read(CodedInputStream in) throws IOException {
          Bytes key = Bytes.EMPTY;
          Bytes value = Bytes.EMPTY;
          long flags = 0;
          long lockIndex = 0;
          @Nullable SessionId holder = null;
          long createIndex = 0;
          long modifyIndex = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case KEY -> key = ProtobufFields.readBytes(in);
              case VALUE -> value = ProtobufFields.readBytes(in);
              case FLAGS -> flags = in.readUInt64();
              case LOCK_INDEX -> lockIndex = in.readUInt64();
              case HOLDER -> holder = SessionId.decode(ProtobufFields.readBytes(in));
              case CREATE_INDEX -> createIndex = in.readUInt64();
              case MODIFY_INDEX -> modifyIndex = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new KvEntry(
              new Key(key), value, flags, lockIndex, holder, createIndex, modifyIndex);
        }
      };

  static final RowCodec<Tombstone> TOMBSTONE =
      new RowCodec<>() {
        @Override
        public void write(Tombstone tombstone, CodedOutputStream out) throws IOException {
          ProtobufFields.bytes(out, 1, tombstone.start().encoded());
          ProtobufFields.number(out, 2, tombstone.index());
        }

        @Override
        public Tombstone read(CodedInputStream in) throws IOException {
          Bytes start = Bytes.EMPTY;
          long index = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case 1 -> start = ProtobufFields.readBytes(in);
              case 2 -> index = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new Tombstone(new Key(start), index);
        }
      };

  static final RowCodec<Reaped> REAPED =
      new RowCodec<>() {
        @Override
        public void write(Reaped reaped, CodedOutputStream out) throws IOException {
          ProtobufFields.number(out, 1, reaped.upToIndex());
        }

        @Override
        public Reaped read(CodedInputStream in) throws IOException {
          long upToIndex = 0;
          for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            switch (ProtobufFields.field(tag)) {
              case 1 -> upToIndex = in.readUInt64();
              default -> in.skipField(tag);
            }
          }
          return new Reaped(upToIndex);
        }
      };
}
