package org.consulkv.gossip.serf;

import java.util.List;
import java.util.Map;
import org.consulkv.base.binary.Bytes;
import org.consulkv.base.msgpack.MalformedException;
import org.consulkv.base.msgpack.MsgMap;
import org.consulkv.base.msgpack.MsgReader;
import org.consulkv.base.msgpack.MsgWriter;
import org.consulkv.limits.regex.Regex;
import org.jspecify.annotations.Nullable;

/// Restricts a query to some members. A member handles the query if all filters admit it.
public sealed interface QueryFilter {
  boolean admits(String name, Map<String, String> tags);

  /// Members with one of these names.
  record Named(List<String> names) implements QueryFilter {
    public Named {
      names = List.copyOf(names);
    }

    @Override
    public boolean admits(String name, Map<String, String> tags) {
      return names.contains(name);
    }
  }

  /// Members with a value of the tag in which the regular expression matches somewhere. It must not
  /// be evaluated on the gossip loop.
  record Tagged(String tag, String expression) implements QueryFilter {
    @Override
    public boolean admits(String name, Map<String, String> tags) {
      try {
        return Regex.parse(expression).find(tags.getOrDefault(tag, ""));
      } catch (Regex.Invalid _) {
        return false;
      }
    }
  }

  /// The type of the filter, followed by its content.
  default Bytes encoded() {
    MsgWriter out = new MsgWriter();
    switch (this) {
      case Named(var names) -> {
        out.type(0).array(names.size());
        names.forEach(out::text);
      }
      case Tagged(var tag, var expression) ->
          out.type(1).map(2).text("Expr").text(expression).text("Tag").text(tag);
    }
    return out.toBytes();
  }

  static QueryFilter decode(Bytes bytes) throws MalformedException {
    MsgReader in = new MsgReader(bytes);
    return switch (in.type()) {
      case 0 -> named(in.value());
      case 1 -> {
        MsgMap map = in.map();
        yield new Tagged(map.text("Tag"), map.text("Expr"));
      }
      default -> throw new MalformedException("unknown type of query filter");
    };
  }

  private static QueryFilter named(@Nullable Object value) throws MalformedException {
    if (value instanceof List<?> list && list.stream().allMatch(Bytes.class::isInstance)) {
      return new Named(list.stream().map(name -> ((Bytes) name).toUtf8()).toList());
    }
    throw new MalformedException("a query filter for names must contain a list of names");
  }
}
