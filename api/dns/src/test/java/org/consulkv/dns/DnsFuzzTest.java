package org.consulkv.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.consulkv.base.binary.Bytes;
import org.consulkv.dns.lookup.Answer;
import org.consulkv.dns.message.DnsQuery;
import org.consulkv.dns.message.DnsResponse;
import org.consulkv.dns.message.ResponseBuilder;
import org.consulkv.testkit.fuzz.FuzzTarget;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/// DNS queries, from their bytes to those of the response.
public class DnsFuzzTest extends FuzzTarget {
  private final TestCatalog catalog =
      new TestCatalog()
          .nodeWithMeta("a", "10.0.0.1", Map.of("rack", "1"))
          .node("b", "2001:db8::1")
          .instance("a", "web", 80, "v1")
          .instanceAt("b", "web", 81, "a.node.consul");
  private final ResponseBuilder responses = new ResponseBuilder(catalog.config().dns(), false);

  @Override
  protected void decode(byte[] input) throws Exception {
    Optional<DnsQuery> query = DnsQuery.read(input, false);
    if (query.isPresent()) {
      DnsResponse response = respond(query.get());
      ByteBuf out = Unpooled.buffer();
      response.write(out, 1, new SplittableRandom(1));
      Bytes sent = Bytes.owning(ByteBufUtil.getBytes(out));
      assertThat(new Message(sent.shared()).getQuestion()).isEqualTo(query.get().question());
      assertThat(sent.length()).isLessThanOrEqualTo(Math.max(512, query.get().ednsBytes()));
    }
  }

  private DnsResponse respond(DnsQuery query) {
    Record asked = query.question();
    if (asked == null) {
      return responses.refusal(query, query.rcode());
    }
    Optional<Answer> answer = catalog.look(asked.getName().toString(), asked.getType());
    return answer.isPresent()
        ? responses.answer(query, asked, answer.get())
        : responses.refusal(query, Rcode.REFUSED);
  }

  @Override
  protected List<byte[]> seeds() throws IOException {
    List<byte[]> seeds = new ArrayList<>();
    for (String name :
        List.of(
            "consul.",
            "a.node.dc1.consul.",
            "v1.web.service.consul.",
            "_web._tcp.service.consul.",
            "web.connect.consul.",
            "web.ingress.consul.",
            "q.query.consul.",
            "0a000001.addr.dc1.consul.",
            "1.0.0.10.in-addr.arpa.",
            "1.".repeat(32) + "ip6.arpa.",
            ("a".repeat(57) + ".").repeat(4) + "web.service.consul.")) {
      for (int type : new int[] {Type.ANY, Type.SRV, Type.PTR}) {
        var query = new Message(1);
        query.addRecord(Record.newRecord(Name.fromString(name), type, DClass.IN), Section.QUESTION);
        seeds.add(query.toWire());
        query.addRecord(
            new OPTRecord(
                1232, 0, 0, 0, new ClientSubnetOption(24, InetAddress.ofLiteral("10.0.0.0"))),
            Section.ADDITIONAL);
        seeds.add(query.toWire());
      }
    }
    return seeds;
  }
}
