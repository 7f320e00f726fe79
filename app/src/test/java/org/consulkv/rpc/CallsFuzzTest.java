package org.consulkv.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.consulkv.dns.answer.DnsCalls;
import org.consulkv.http.forward.ApiCalls;
import org.consulkv.interop.takeover.ConsulCalls;
import org.consulkv.interop.takeover.TakeoverCalls;
import org.consulkv.limits.memory.MemoryBudget;
import org.consulkv.membership.pool.MemberCalls;
import org.consulkv.mesh.ConfigCalls;
import org.consulkv.mesh.MeshViewCalls;
import org.consulkv.mesh.identity.CaCalls;
import org.consulkv.registry.keycheck.KeyCheckCalls;
import org.consulkv.registry.maintenance.MaintenanceCalls;
import org.consulkv.registry.sync.CatalogCalls;
import org.consulkv.routing.acl.AclCalls;
import org.consulkv.routing.query.InstanceCodec;
import org.consulkv.routing.query.QueryCalls;
import org.consulkv.routing.router.CallsCodec;
import org.consulkv.routing.router.OperationsCodec;
import org.consulkv.routing.tls.AutoEncryptCalls;
import org.consulkv.runtime.bootstrap.ClusterCalls;
import org.consulkv.runtime.diagnostics.DiagnosticsCalls;
import org.consulkv.runtime.diagnostics.LoadCalls;
import org.consulkv.state.Command;
import org.consulkv.state.acl.AclCodec;
import org.consulkv.state.catalog.CatalogCodec;
import org.consulkv.state.codec.MessageCodec;
import org.consulkv.state.configentry.ConfigEntryCodec;
import org.consulkv.state.connect.ServiceCaCodec;
import org.consulkv.state.coordinate.CoordinateCodec;
import org.consulkv.state.health.KeyHealthCodec;
import org.consulkv.state.history.HistoryCodec;
import org.consulkv.state.kv.KvCodec;
import org.consulkv.state.query.QueryCodec;
import org.consulkv.state.session.SessionCodec;
import org.consulkv.state.store.CommandCodec;
import org.consulkv.state.txn.TxnCodec;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.consulkv.testkit.records.RecordVariants;
import org.junit.jupiter.api.Named;

/// The calls between our agents: their frames, their messages, and commands. This is the only
/// module that has all schemas; the package gives access to the frames.
public class CallsFuzzTest extends FuzzTarget {
  private static final List<Class<?>> SCHEMAS =
      List.of(
          AclCalls.class,
          ApiCalls.class,
          AutoEncryptCalls.class,
          CaCalls.class,
          CatalogCalls.class,
          ClusterCalls.class,
          ConfigCalls.class,
          ConsulCalls.class,
          DnsCalls.class,
          KeyCheckCalls.class,
          LoadCalls.class,
          MaintenanceCalls.class,
          MemberCalls.class,
          MeshViewCalls.class,
          QueryCalls.class,
          TakeoverCalls.class,
          DiagnosticsCalls.class,
          CallsCodec.class,
          OperationsCodec.class,
          InstanceCodec.class,
          AclCodec.class,
          CatalogCodec.class,
          ConfigEntryCodec.class,
          CoordinateCodec.class,
          HistoryCodec.class,
          KeyHealthCodec.class,
          KvCodec.class,
          QueryCodec.class,
          ServiceCaCodec.class,
          SessionCodec.class,
          TxnCodec.class);

  private final Map<String, MessageCodec<?>> codecs = new TreeMap<>();

  public CallsFuzzTest() throws IllegalAccessException {
    for (Class<?> schema : SCHEMAS) {
      for (Field constant : schema.getFields()) {
        if (constant.get(null) instanceof MessageCodec<?> codec) {
          codecs.put(schema.getSimpleName() + "." + constant.getName(), codec);
        }
      }
    }
  }

  @Override
  protected void decode(byte[] input) throws Exception {
    Named named = Named.of(input);
    MessageCodec<?> codec = codecs.get(named.name());
    if (codec != null) {
      message(codec, named.content().shared());
    } else if (named.name().equals("frames")) {
      frames(named.content().shared());
    } else {
      attempt(IOException.class, () -> CommandCodec.read(named.content()));
    }
  }

  private static <T> void message(MessageCodec<T> codec, byte[] input) throws Exception {
    attempt(
        IOException.class,
        () -> codec.decode(input),
        value -> {
          byte[] encoded = codec.encode(value);
          assertThat(codec.encode(codec.decode(encoded))).isEqualTo(encoded);
        });
  }

  private static void frames(byte[] input) throws Exception {
    var channel =
        new EmbeddedChannel(
            new CallDecoder(
                1 << 20, method -> method.equals("long") ? 1 << 20 : MemoryBudget.SMALL_BYTES),
            new CallFrameCodec());
    int half = input.length / 2;
    attempt(
        DecoderException.class,
        () ->
            channel.writeInbound(
                Unpooled.wrappedBuffer(input, 0, half),
                Unpooled.wrappedBuffer(input, half, input.length - half)));
    attempt(DecoderException.class, channel::finishAndReleaseAll);
  }

  @Override
  protected List<byte[]> seeds() throws Exception {
    List<byte[]> seeds = new ArrayList<>();
    for (var codec : codecs.entrySet()) {
      addSample(codec.getKey(), codec.getValue(), seeds);
    }
    return seeds;
  }

  /// A record that rejects the values of the sample starts with the empty message only.
  private static <T> void addSample(String name, MessageCodec<T> codec, List<byte[]> seeds)
      throws Exception {
    seeds.add(Named.input(name, new byte[0]));
    attempt(
        Throwable.class,
        () -> RecordVariants.sample(codec.type()),
        sample -> {
          seeds.add(Named.input(name, codec.encode(sample)));
          if (codec.kind() != 0 && sample instanceof Command command) {
            seeds.add(Named.input("command", CommandCodec.encode(command).shared()));
          }
        });
  }
}
